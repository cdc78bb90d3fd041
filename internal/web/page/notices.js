// The notice below the terminal. There is at most one on each topic, and the latest is shown. An offer of
// work is shown after it, so that no other notice hides Undo.

import { button, element, newButton, onPress } from "./dom.js";

/**
 * A hint is obsolete after the user's next statement. An offer of work stays until the user takes or closes it. The
 * others end with the state that they describe.
 * @typedef {"hint" | "offer" | "storage" | "end"} Topic
 */

/** @type {Map<Topic, { text: string, actions: Action[], toCopy: string }>} in the order of their arrival */
const notices = new Map();

const latestTopic = () => [...notices.keys()].findLast((topic) => topic !== "offer") ?? "offer";

function render() {
  const notice = notices.get(latestTopic());
  const shown = [...new Set([notice, notices.get("offer")])].filter((each) => each !== undefined);
  element("notice", HTMLElement).hidden = !notice;
  element("message", HTMLElement).textContent = shown.map(({ text }) => text).join(" ");
  element("actions", HTMLElement).replaceChildren(...shown.flatMap(({ actions }) => actions).map(newButton));
  Object.assign(element("link", HTMLTextAreaElement), { hidden: !notice?.toCopy, value: notice?.toCopy ?? "" });
}

/** @type {(topic: Topic, text: string, actions?: Action[], toCopy?: string) => void} */
export function notify(topic, text, actions = [], toCopy = "") {
  notices.delete(topic);
  notices.set(topic, { text, actions, toCopy });
  render();
}

/** @param {Topic[]} topics */
export function dismiss(...topics) {
  if (topics.filter((topic) => notices.delete(topic)).length > 0) render();
}

/**
 * Copies text, or shows it for the user to copy. There is no clipboard without HTTPS, or in some frames.
 * @type {(text: string, what: string, actions?: Action[]) => Promise<void>}
 */
export async function copy(text, what, actions = []) {
  const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false);
  notify("hint", isCopied ? `The ${what} is copied.` : `Copy the ${what}:`, actions, text);
  if (!isCopied) element("link", HTMLTextAreaElement).select();
}

/** @param {(topic: Topic) => void} onClosed is called when the user has closed a notice */
export function connectNotices(onClosed) {
  onPress(button("close"), () => {
    const topic = latestTopic();
    dismiss(topic);
    onClosed(topic);
  });
}
