// The menu of lessons and exercises, and the welcome's offer of the next lesson.

import { element } from "./dom.js";
import { exerciseOf, readWork, storage } from "./storage.js";

const select = element("lessons", HTMLSelectElement);

export const finishedLessons = () => storage.get("history.lessons").split("\n").filter(Boolean);

/**
 * Returns the fragment that opens an option of the menu.
 * @param {string} value the name of a lesson, "exercise NAME", or ""
 */
export function fragmentOf(value) {
  if (value.startsWith("exercise ")) return `run=${value.replace(" ", "+")}+--start`;
  return value && `run=dash+${value}`;
}

/** @type {(label: string, options: HTMLOptionElement[]) => HTMLOptGroupElement} */
function group(label, options) {
  const made = Object.assign(document.createElement("optgroup"), { label });
  made.append(...options);
  return made;
}

/**
 * Lists the lessons and exercises with the student's progress, and selects the one that args run.
 * @type {(site: Site, args: string[]) => void}
 */
export function showMenu(site, args) {
  const finished = finishedLessons();
  const lessonOption = (/** @type {Entry} */ { number, name, title }) =>
    new Option(`${finished.includes(name) ? "✓ " : ""}${number} ${name}: ${title}`, name);
  const exerciseOption = (/** @type {Entry} */ { number, name, title }) => {
    const score = readWork("exercise." + name)?.score;
    return new Option(`${score ? `[${score}] ` : ""}Exercise ${number}: ${title}`, "exercise " + name);
  };
  select.replaceChildren(new Option("Lessons and exercises", ""),
    ...site.courses.map(({ name, lessons }) => group(name, lessons.map(lessonOption))),
    group("Exercises", site.exercises.map(exerciseOption)));

  const lessons = site.courses.flatMap((course) => course.lessons);
  const named = /^(?:dash|lesson) (\S+)/.exec(args.join(" "))?.[1];
  const exercise = exerciseOf(args, site);
  const lesson = lessons.find(({ name, number }) => name === named || `${number}` === named);
  select.value = exercise ? "exercise " + exercise.name : (lesson?.name ?? "");
  element("title", HTMLElement).textContent = select.selectedOptions[0]?.text ?? "";

  const next = lessons.find(({ name }) => !finished.includes(name));
  if (next && finished.length > 0) {
    const offer = element("course", HTMLAnchorElement);
    offer.hash = fragmentOf(next.name);
    offer.children[0]?.replaceChildren("Continue the course");
    offer.children[1]?.replaceChildren(`Lesson ${next.number}: ${next.title}`);
  }
}
