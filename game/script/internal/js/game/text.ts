/**
 * Returns the longest start of a text that has at most some bytes in UTF-8, and does not end inside a character. Use it
 * instead of `slice` for chat lines and other text from players, since the limit of a string is in bytes.
 */
export function cutText(text: string, bytes: number): string {
  let [end, used] = [0, 0];
  for (const character of text) {
    const code = character.codePointAt(0)!;
    used += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    if (used > bytes) break;
    end += character.length;
  }
  return text.slice(0, end);
}
