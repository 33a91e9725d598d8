/** The command's own colours reach the terminal, and other control characters do not. */
import { expect, it, vi } from "vitest";
import { paint, printLines, screen } from "../../../cli/common/terminal.ts";

function printed(line: string): unknown {
  using write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  printLines([line]);
  return write.mock.calls[0]?.[0];
}

it("each style of a verdict or a chart is printed as it is", () => {
  const ink = screen(true).ink!;
  const line = [paint(true)("a", "green"), ink("b", "mark"), ink("c", "dim"), ink("d", 6)].join("");
  expect(printed(line)).toBe(
    "\u001b[1m\u001b[32ma\u001b[39m\u001b[22m\u001b[1m\u001b[31mb\u001b[39m\u001b[22m" +
      "\u001b[2mc\u001b[22m\u001b[34md\u001b[39m\n",
  );
});

it("a control character is escaped within a colour, and so is a colour that is left on", () => {
  expect(printed(`${paint(true)("\u001b[2J", "red")} \u001b[31mb`)).toBe(
    "\u001b[1m\u001b[31m\\u001b[2J\u001b[39m\u001b[22m \\u001b[31mb\n",
  );
});
