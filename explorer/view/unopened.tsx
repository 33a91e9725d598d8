/** In the place of a run that cannot be shown. The URL stays, so that a reload tries it again. */

export function Unopened({ why }: { why: string }) {
  return (
    <section class="unopened">
      <p class="violation" role="alert">
        {why}
      </p>
      <button type="button" onClick={() => location.reload()}>
        Try again
      </button>
      <button type="button" onClick={() => location.assign("#3")}>
        Start a Raft cluster
      </button>
    </section>
  );
}
