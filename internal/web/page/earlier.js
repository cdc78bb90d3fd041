// Finds the work on other links. Each link has its own slot, so a corrected rubric opens empty.

import { decodeLink } from "./link.js";
import { readWork, storage } from "./storage.js";

/** Returns the work on all links, latest first, each with what its link runs if that is known. */
export function workOnLinks() {
  const all = storage.names().filter((name) => name.startsWith("work.link."))
    .flatMap((name) => readWork(name.slice("work.".length)) ?? [])
    .sort((a, b) => (b.time ?? 0) - (a.time ?? 0));
  return Promise.all(all.map(async (work) =>
    ({ work, run: work.link ? await decodeLink(work.link).catch(() => undefined) : undefined })));
}

/**
 * For a link to a rubric that has never had work, returns the work that may be on an earlier version: the latest
 * on a rubric of the same name, or else on any. Only the student can tell whether it is the same homework.
 * @type {(slot: string, run: Run) => Promise<StoredWork | undefined>}
 */
export async function findEarlierWork(slot, run) {
  if (run.args[0] !== "exercise" || !slot.startsWith("link.") || storage.names().includes("work." + slot)) return undefined;
  const graded = (await workOnLinks()).filter(({ work }) => work.score);
  return (graded.find((other) => other.run?.args.join() === run.args.join()) ?? graded[0])?.work;
}
