// Access to the elements of index.html. A link is a stranger's input, so text reaches the DOM only as
// textContent or as a value.

/** @type {<T extends HTMLElement>(id: string, type: new () => T) => T} */
export function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`index.html lacks #${id}`);
  return found;
}

export const button = (/** @type {string} */ id) => element(id, HTMLButtonElement);

/** Makes a button run an action, without taking the focus from the terminal. */
export function onPress(/** @type {HTMLElement} */ target, /** @type {() => void} */ run) {
  target.addEventListener("mousedown", (event) => event.preventDefault());
  target.addEventListener("click", run);
  return target;
}

/** @param {Action} action */
export const newButton = ({ label, run }) =>
  onPress(Object.assign(document.createElement("button"), { textContent: label }), run);

/** Reports whether the page may take the focus. In a frame, the page around it may be in use. */
export const mayFocus = () => window.top === window || document.hasFocus();

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));
