/**
 * Replicas run a command with half of their stack, and keep the other half as a margin. How deep a
 * recursion can go depends on what the compiler has optimised, so a command that has succeeded on
 * the leader may overflow on another replica. That replica then tries again with its whole stack.
 * The first try has the margin on every replica, because `apply` may catch an overflow, and its
 * result would then depend on the size of the stack.
 */

/** The size of one large frame, in slots of 8 bytes. */
const SLOTS = 1024;
/** So many large frames take nearly half of Node's default stack. */
const MOST_FRAMES = 52;

const nothing = (): void => {};
let pending = nothing;
let framesLeft = 0;
let frames: number | undefined;
let largeFrame: (never: 0) => unknown;

export function withStackMargin(work: () => void): void {
  frames ??= framesThatFit();
  pending = work;
  framesLeft = frames;
  descend();
}

/**
 * Uses up `framesLeft` large frames, and then runs the pending work. The recursion passes through
 * JavaScript, because the compiler would merge the frames of WebAssembly that called itself.
 */
function descend(): void {
  if (framesLeft-- > 0) return void largeFrame(0);
  const work = pending;
  pending = nothing;
  work();
}

/** The number of frames in the margin. It must fit twice, so a smaller stack gets a smaller one. */
function framesThatFit(): number {
  largeFrame = "WebAssembly" in globalThis ? reserving() : filling;
  for (let count = MOST_FRAMES; count > 0; count--) {
    try {
      framesLeft = 2 * count;
      descend();
      return count;
    } catch {
      // The stack has overflowed.
    }
  }
  return 0;
}

/** A large frame without WebAssembly: arguments take a fixed room too, but each must be written. */
const filling = (): unknown => Reflect.apply(descend, null, Array(SLOTS));

/**
 * A function of WebAssembly reserves its frame, and writes only what it uses. This one has room for
 * the results of `SLOTS` calls, in a branch that never runs:
 *
 *     f(never) = never ? descend() + (descend() + (...)) : descend()
 */
function reserving(): typeof largeFrame {
  const [I32, F64, GET, IF, ELSE, END, CALL, PLUS] = [127, 124, 32, 4, 5, 11, 16, 160];
  const sized = (...it: number[]): number[] => [128 | (it.length % 128), it.length >> 7, ...it];
  const sum = [...Array(SLOTS).fill([CALL, 0]).flat(), ...Array(SLOTS - 1).fill(PLUS)];
  const name = Buffer.from("\x01f");
  const bytes = Uint8Array.from([
    ...Buffer.from("\0asm\x01\0\0\0"),
    // The sections: both types, the import of `descend`, the type of `f`, its export, and its code.
    ...[1, ...sized(2, 96, 0, 1, F64, 96, 1, I32, 1, F64)],
    ...[2, ...sized(1, ...name, ...name, 0, 0)],
    ...[3, ...sized(1, 1)],
    ...[7, ...sized(1, ...name, 0, 1)],
    ...[10, ...sized(1, ...sized(0, GET, 0, IF, F64, ...sum, ELSE, CALL, 0, END, END))],
  ]);
  const { Module, Instance } = Reflect.get(globalThis, "WebAssembly");
  return new Instance(new Module(bytes), { f: { f: descend } }).exports.f;
}
