/** The part of `quorate/model-checker` that runs in a browser. */
export * from "./protocol-check/index.ts";
export * from "./with-linearizability.ts";
