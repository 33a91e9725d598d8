/**
 * The concrete syntax tree that the grammar's parser makes, lifted out of its memory into plain
 * objects. Only what the abstract syntax is made from is kept: the named nodes, no punctuation.
 */
import type { TreeCursor } from "web-tree-sitter";
import { type SourceText, spanOf } from "./source-text.ts";
import { TlaError } from "./tree.ts";

/** One node; `type` and `field` are names of the grammar, the offsets count characters. */
export interface SyntaxNode {
  readonly type: string;
  readonly field: string | null;
  readonly start: number;
  readonly end: number;
  readonly children: readonly SyntaxNode[];
}

/** Deeper trees would overflow the stack of later passes. */
const MAX_DEPTH = 4000;

/**
 * Lifts the tree of a text. A loop, not a recursion: sums of a thousand terms are deep.
 * @throws TlaError where it is too deep.
 */
export function liftTree(cursor: TreeCursor, source: SourceText): SyntaxNode {
  const { text } = source;
  const root = { ...liftNode(cursor, text), children: [] as SyntaxNode[] };
  const path: { readonly children: SyntaxNode[] }[] = [root];
  let into = cursor.gotoFirstChild();
  while (path.length > 0) {
    if (!into) {
      path.pop();
      if (path.length === 0) break;
      cursor.gotoParent();
      into = cursor.gotoNextSibling();
      continue;
    }
    if (!cursor.nodeIsNamed) {
      into = cursor.gotoNextSibling();
      continue;
    }
    const node = { ...liftNode(cursor, text), children: [] as SyntaxNode[] };
    if (path.length > MAX_DEPTH)
      throw new TlaError("nested too deeply", spanOf(source, node.start, node.end));
    path.at(-1)!.children.push(node);
    // A string has a node for each character.
    if (node.type !== "string" && cursor.gotoFirstChild()) path.push(node);
    else into = cursor.gotoNextSibling();
  }
  return root;
}

function liftNode(cursor: TreeCursor, text: string): Omit<SyntaxNode, "children"> {
  // Trim trailing whitespace: the grammar extends a bulleted list up to the next token.
  let end = cursor.endIndex;
  while (end > cursor.startIndex && " \r\n".includes(text[end - 1]!)) end -= 1;
  return {
    type: cursor.nodeType,
    field: cursor.currentFieldName,
    start: cursor.startIndex,
    end,
  };
}

export function fieldsOf(node: SyntaxNode, field: string): readonly SyntaxNode[] {
  return node.children.filter((child) => child.field === field);
}

export function fieldOf(node: SyntaxNode, field: string): SyntaxNode | null {
  return node.children.find((child) => child.field === field) ?? null;
}

/** The child that the grammar promises to be there. */
export function requiredField(node: SyntaxNode, field: string): SyntaxNode {
  const child = fieldOf(node, field);
  if (child === null) throw new Error(`the grammar gives every ${node.type} a ${field}`);
  return child;
}

export function childrenOf(node: SyntaxNode, ...types: readonly string[]): readonly SyntaxNode[] {
  return node.children.filter((child) => types.includes(child.type));
}
