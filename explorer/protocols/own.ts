/** The name of the user's own protocol in URL fragments. */
export const OWN = "own";

/** The export under which the command adds the text of a saved trace to the user's module. */
export const SAVED_TRACE = "quorateSavedTrace";

/** How the line with the JSON of `Places` begins. A module that throws has no exports to read. */
export const PLACES = "//# quoratePlaces=";

/** Where the lines of the served module are in the user's file. */
export interface Places {
  readonly file: string;
  /** By the served line: from which of its columns on it is which line of `file`. All from 1. */
  readonly lines: Readonly<Record<number, readonly (readonly [column: number, line: number])[]>>;
}
