// Lets a finger answer a question: on a button below the terminal, or on the text of a choice.

import { element, newButton } from "./dom.js";

/** @typedef {import("./xterm.js").Terminal} Terminal */

/** @type {string[]} */
let choices = [];

/** Types a choice. On the dashboard, the colon opens the line for it. */
function answer(/** @type {Terminal} */ terminal, /** @type {string} */ choice) {
  showChoices(terminal, []); // a second tap must not type it again
  terminal.input((terminal.buffer.active.type === "alternate" ? ":" : "") + choice + "\r");
}

/** @type {(terminal: Terminal, list: string[]) => void} */
export function showChoices(terminal, list) {
  choices = list.map((choice) => choice.replace(/\p{Cc}/gu, " "));
  const row = element("choices", HTMLElement);
  row.replaceChildren(...choices.map((label) => newButton({ label, run: () => answer(terminal, label) })));
  row.hidden = choices.length === 0;
}

/** Returns the choice that is written at a point, after its mark: "( ) " or "b) ". */
function choiceAt(/** @type {Terminal} */ terminal, /** @type {Touch} */ { clientX, clientY }) {
  const box = terminal.element?.querySelector(".xterm-screen")?.getBoundingClientRect() ?? new DOMRect();
  const column = ((clientX - box.left) / box.width) * terminal.cols;
  const row = Math.floor(((clientY - box.top) / box.height) * terminal.rows);
  const buffer = terminal.buffer.active;
  const line = buffer.getLine(buffer.viewportY + row)?.translateToString() + "  ";
  const markWidth = 2; // of "( " or "b", before the ") "
  return choices.find((choice) => {
    const start = line.indexOf(`) ${choice}  `);
    return start >= 0 && column >= start - markWidth && column <= start + `) ${choice}`.length;
  });
}

/** @param {Terminal} terminal */
export function listenForTaps(terminal) {
  let hasMoved = false;
  const area = element("terminal", HTMLElement);
  area.addEventListener("touchstart", () => (hasMoved = false), { capture: true, passive: true });
  area.addEventListener("touchmove", () => (hasMoved = true), { capture: true, passive: true });
  area.addEventListener("touchend", (event) => {
    const touch = event.changedTouches[0];
    const choice = touch && !hasMoved && choiceAt(terminal, touch);
    if (!choice) return;
    event.preventDefault(); // no keyboard opens
    answer(terminal, choice);
  }, true);
}
