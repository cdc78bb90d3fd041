// Prints the manual as one page of HTML. The builder runs it with Node.js; it is no part of the site.
//
//   node manual.js DOCS

import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { Marked } from "marked";

const folder = process.argv[2] ?? "";
const index = "README.md";
const read = (/** @type {string} */ path) => readFileSync(join(folder, path), "utf8");

/** Returns the path that a link in a page leads to. */
const resolve = (/** @type {string} */ page, /** @type {string} */ path) => (path ? posix.join(posix.dirname(page), path) : page);

/** The index without its last section. The pages on internals are for readers who have the source. */
const [contents = ""] = read(index).split("## For a maintainer");
/** The pages, in the order in which the index first names them. */
const pages = [index, ...new Set([...contents.matchAll(/\]\(([^):#]+\.md)/g)].map(([, path = ""]) => path))];

/** Returns the ID of a page, or of a heading in it, such as "reference-install-from-source". */
const idOf = (/** @type {string} */ page, heading = "") =>
  [page.replace(/^\.\.\/|\.md$/g, "").replaceAll("/", "-"), heading].filter(Boolean).join("-");

/** Returns the fragment by which a Markdown link names a heading. */
const slugOf = (/** @type {string} */ heading) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-");

/** @param {string} page */
function render(page) {
  /** How often each heading has occurred. As on GitHub, a repeated heading gets a number. */
  const counts = new Map();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        const slug = slugOf(text);
        const count = counts.get(slug) ?? 0;
        counts.set(slug, count + 1);
        const fragment = count === 0 ? slug : `${slug}-${count}`;
        const id = idOf(page, depth === 1 ? "" : fragment);
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      // The site does not have the source files, so a link to one becomes text that says where it is.
      link({ href, tokens }) {
        if (href.includes("://")) return false;
        const [path = "", heading] = href.split("#");
        const target = resolve(page, path);
        const text = this.parser.parseInline(tokens);
        if (pages.includes(target)) return `<a href="#${idOf(target, heading)}">${text}</a>`;
        return `${text} (<code>${posix.join("docs", target)}</code> in the source)`;
      },
      image({ href, text }) {
        const path = resolve(page, href);
        const label = text.replaceAll('"', "&quot;");
        if (path === "charts/website.png") return `<img alt="${label}" src="preview.png">`;
        if (!path.endsWith(".svg")) throw new Error(`${page}: the site does not have the picture ${href}`);
        return read(path).replace("<svg", `<svg role="img" aria-label="${label}"`);
      },
    },
  });
  return marked.parse(page === index ? contents : read(page), { async: false })
    .replace(/<(pre|table)>/g, '<$1 tabindex="0">') // so that the keyboard can scroll them
    .replaceAll("<th></th>", "<td></td>") // the corner of a table is no heading
    .replace(/<\/(?:td|tr)>\n/g, ""); // HTML does not need them
}

console.log(`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Manual · conclave</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="style.css">
<body class="manual">
<nav aria-label="Site"><a id="home" href="./">conclave</a><a href="#${idOf(index)}">Contents</a></nav>
<main><article>${pages.map(render).join("\n")}</article></main>`);
