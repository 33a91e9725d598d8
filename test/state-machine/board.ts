/** A machine of plain JSON with each task in an index and in a list, for tests of snapshots. */
export type Board = {
  byName: Record<string, { votes: number }>;
  ranking: { votes: number }[];
  draft?: string;
  history?: string[];
};

/** A command votes for a task, and deletes `draft`. The response has the votes of the list. */
export function board(more: Partial<Board> = {}) {
  return {
    initial: { byName: {}, ranking: [], draft: "", ...more } as Board,
    apply(state: Board, name: string) {
      const task = state.byName[name] ?? { votes: 0 };
      if (task.votes++ === 0) state.ranking.push(task);
      state.byName[name] = task;
      delete state.draft;
      return { state, response: state.ranking.map((it) => it.votes) };
    },
  };
}
