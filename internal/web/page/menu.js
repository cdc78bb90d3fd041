// The menu of lessons, exercises and stored work, and the welcome's offer of the next lesson.

import { button, create, element, newButton, part } from "./dom.js";
import { workOnLinks } from "./earlier.js";
import { site } from "./program.js";
import { exerciseOf, readWork, storage } from "./storage.js";

/** @typedef {{ fragment: string, args: string[], alternatives?: import("./earlier.js").Alternatives | undefined }} Running */

const dialog = element("menu", HTMLDialogElement);

export const finishedLessons = () => storage.get("history.lessons").split("\n").filter(Boolean);
export const lessonLink = (/** @type {string} */ name) => `run=dash+${encodeURIComponent(name)}`;
export const exerciseLink = (/** @type {string} */ name) => `run=exercise+${name}+--start`;

/**
 * Returns an entry of the menu. It has no number, since the lessons of a course are not numbered in a row.
 * @type {(fragment: string, entry: Partial<Entry>, progress: string | undefined, isCurrent: boolean) => Node}
 */
function item(fragment, { name = "", title }, progress, isCurrent) {
  return create("a", { href: "#" + fragment, ariaCurrent: isCurrent ? "page" : null },
    create("span", {}, `${title} `, create("span", { className: "muted" }, name)), create("b", {}, progress ?? ""));
}

/** @type {(heading: string, items: Node[]) => Node} */
const group = (heading, items) =>
  create("section", {}, create("h3", {}, heading), create("ul", {}, ...items.map((each) => create("li", {}, each))));

/**
 * Lists the lessons, the exercises and the stored work, with the student's progress.
 * @type {(running: Running, offerWork: (work: StoredWork) => void) => Promise<void>}
 */
async function fillMenu({ fragment, args, alternatives }, offerWork) {
  const index = await site;
  const finished = finishedLessons();
  const lessonItem = (/** @type {Entry} */ lesson) => item(lessonLink(lesson.name), lesson,
    finished.includes(lesson.name) ? "✓" : "", lesson.title === part("title").textContent);
  const exerciseItem = (/** @type {Entry} */ exercise) => item(exerciseLink(exercise.name), exercise,
    readWork("exercise." + exercise.name)?.score, exercise === exerciseOf(args, index));
  const linkItems = (await workOnLinks()).map(({ work, heading, file, date, hasLink }) => {
    if (!hasLink) return newButton({ label: `Earlier work: ${heading} ${work.score}`, run: () => offerWork(work) });
    const name = file && file !== heading ? `${file}, ${date}` : date;
    return item(work.link ?? "", { title: heading, name }, work.score, work.link === fragment);
  });
  const otherWork = alternatives?.choices.length ? [newButton({ label: "Continue other work here", run: () => alternatives.list() })] : [];
  const courses = index.courses.map(({ name, lessons }) => group(name, lessons.map(lessonItem)));
  part("entries").replaceChildren(
    ...courses.slice(0, 1), // the core, after which the exercises are in view without scrolling
    group("Exercises", index.exercises.map(exerciseItem)),
    ...courses.slice(1),
    group("Your work", [item("run=", { title: "Your own session" }, "", args.length === 0), ...linkItems, ...otherWork]));
}

/**
 * @param {() => Running} running
 * @param {(work: StoredWork) => void} offerWork handles the choice of work that has no link
 */
export function connectMenu(running, offerWork) {
  button("contents").addEventListener("click", async () => {
    await fillMenu(running(), offerWork);
    dialog.showModal();
    [...dialog.querySelectorAll("a")].find((link) => link.ariaCurrent && link.hash !== "#run=")?.focus();
  });
  dialog.addEventListener("click", ({ target }) => {
    const isBackdrop = target === dialog;
    if (isBackdrop || (target instanceof Element && target.closest("a, button"))) dialog.close();
  });
}

/** @param {Site} index */
export function offerNextLesson({ courses }) {
  const finished = finishedLessons();
  const next = courses.flatMap((course) => course.lessons).find(({ name }) => !finished.includes(name));
  if (!next || finished.length === 0) return;
  const offer = element("course", HTMLAnchorElement);
  offer.hash = lessonLink(next.name);
  offer.textContent = "Continue the course";
  offer.title = next.title;
}
