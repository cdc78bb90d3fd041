// A worker that downloads, decompresses and compiles the program, all at the same time. The page's
// own thread starts xterm.js meanwhile.

/** @type {(message: FromLoader) => void} */
const post = (message) => postMessage(message);

/** The size of the download. Content-Length will not do, since a host may compress it again. */
let size = 0;

async function get(/** @type {string} */ url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: HTTP status ${response.status}`);
  return response;
}

async function loadIndex() {
  /** @type {Site} */
  const site = await (await get("site.json")).json();
  size = site.size;
  post({ type: "site", site });
}

async function loadProgram() {
  const response = await get("conclave.bin");
  const reader = (response.body ?? new ReadableStream()).getReader();
  let next = await reader.read();
  const isPacked = next.value?.[0] !== 0; // a module starts with 0, and gzip does not
  let received = 0;
  // With a pipe from response.body, Chromium may crash if the page is left during the download.
  const download = new ReadableStream({
    async pull(out) {
      if (next.done) return out.close();
      out.enqueue(next.value);
      received += next.value.length;
      if (size > 0) post({ type: "progress", fraction: received / size });
      next = await reader.read();
    },
  });
  // If the host says Content-Encoding: gzip, the browser has already decompressed the file.
  const wasm = isPacked ? download.pipeThrough(new DecompressionStream("gzip")) : download;
  return WebAssembly.compileStreaming(new Response(wasm, { headers: { "Content-Type": "application/wasm" } }));
}

Promise.all([loadProgram(), loadIndex()]).then(([program]) => post({ type: "program", program }), reportError);
