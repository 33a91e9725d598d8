/** Runs the page's own script in a worker, so the page holds the engine once and works offline. */

let script = "";

export function startWorker(): Worker {
  if (script === "") {
    const text = document.querySelector("script[type=module]")?.textContent ?? "";
    script = URL.createObjectURL(new Blob([text], { type: "text/javascript" }));
  }
  return new Worker(script);
}

/** Starts a search, whose worker ends with its first report other than progress. */
export function startSearchWorker<Report extends { readonly kind: string }>(
  request: object,
  onReport: (report: Report | { readonly kind: "failed"; readonly why: string }) => void,
): Worker {
  const worker = startWorker();
  worker.onerror = ({ message }) => {
    worker.terminate();
    onReport({ kind: "failed", why: message || "the browser allows this page no worker" });
  };
  worker.onmessage = ({ data }: MessageEvent<Report>) => {
    if (data.kind !== "progress") worker.terminate();
    onReport(data);
  };
  worker.postMessage(request);
  return worker;
}
