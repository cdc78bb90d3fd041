// Fetches the files of the site. The large ones are in the gzip format, because not every host compresses.

export async function get(/** @type {string} */ url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: HTTP status ${response.status}`);
  return response;
}

/**
 * Returns the contents of a compressed file, with a media type.
 * @param {string} url
 * @param {string} type
 * @param {(numBytes: number) => void} [onProgress] gets the number of bytes that have been received so far
 */
export async function getCompressed(url, type, onProgress) {
  const response = await get(url);
  const reader = (response.body ?? new ReadableStream()).getReader();
  let next = await reader.read();
  // If the host says Content-Encoding: gzip, the browser has already decompressed the file.
  const isGzip = next.value?.[0] === 0x1f;
  let received = 0;
  // With a pipe from response.body, Chromium may crash if the page is left during the download.
  const download = new ReadableStream({
    async pull(out) {
      if (next.done) return out.close();
      out.enqueue(next.value);
      received += next.value.length;
      onProgress?.(received);
      next = await reader.read();
    },
  });
  const contents = isGzip ? download.pipeThrough(new DecompressionStream("gzip")) : download;
  return new Response(contents, { headers: { "Content-Type": type } });
}
