/** The parser's context. It breaks the import cycle between definitions and expressions. */

import type { SyntaxNode } from "./concrete-tree.ts";
import type { SourceText } from "./source-text.ts";
import type { Expression, Unit } from "./tree.ts";

export interface ParseContext extends SourceText {
  readonly expression: (reading: ParseContext, node: SyntaxNode) => Expression;
  /** Reads a definition, or a RECURSIVE declaration. */
  readonly definition: (reading: ParseContext, node: SyntaxNode, local: boolean) => Unit;
}
