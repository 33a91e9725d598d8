/**
 * A link is `v2:CHECKSUM:ADDRESS`. The checksum comes first, so that no beginning of a link is a
 * link. Version 1 is the address alone, which is also what people type: `figure-8-overwritten`.
 */
import { digestOf } from "../../model-checker/search/canonical.ts";

const CHECKSUM_LENGTH = 6;

/** A link that was cut short, mistyped, or copied with the text around it. */
export class DamagedLink extends RangeError {
  constructor(why = "it was cut short or mistyped, or copied with the text around it") {
    super(`This link is damaged: ${why}.`);
  }
}

export function withChecksum(address: string): string {
  return `v2:${digestOf(address).slice(0, CHECKSUM_LENGTH)}:${address}`;
}

export function hasChecksum(link: string): boolean {
  return link.startsWith("v2:");
}

/** The address in a link of either version. @throws DamagedLink */
export function withoutChecksum(link: string): string {
  if (!hasChecksum(link)) return link;
  const address = link.slice("v2::".length + CHECKSUM_LENGTH);
  if (withChecksum(address) !== link) throw new DamagedLink();
  return address;
}
