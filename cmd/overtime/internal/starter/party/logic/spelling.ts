// Compares and splits words of any language. It avoids Intl, whose results differ between versions of Node.js.

/** Punctuation, spaces, invisible characters, and the optional signs of Hebrew and Arabic. */
const ignored = /[\p{P}\p{Z}\p{Cc}\p{DI}\u0591-\u05c7\u064b-\u0652\u0640]/gu;

/** Leaves out what makes no other word, such as case. Marks stay: かき is not かぎ, and ma is not má. */
export const plain = (text: string) => text.normalize('NFKD').toLowerCase()
  .replaceAll('ß', 'ss').replaceAll('ς', 'σ').replaceAll('i\u0307', 'i') // those have no simple capital
  .replace(/[ァ-ヶ]/g, (kana) => String.fromCharCode(kana.charCodeAt(0) - 0x60)) // katakana to hiragana
  .replace(/(o|u(?=.y))([\u0300\u0301\u0303\u0309\u0323])([aey])/g, '$1$3$2') // Vietnamese has both hòa and hoà
  .replace(ignored, '').normalize();

const turkish = (text: string) => plain(text.normalize().replaceAll('I', 'ı')); // there, I is the capital of ı
const withoutMarks = (text: string) => plain(text).normalize('NFD').replace(/\p{M}/gu, '').replaceAll('ı', 'i');
export const isSame = (a: string, b: string) => plain(a) === plain(b) || turkish(a) === turkish(b);

/** Whether a guess contains the word, or differs from it only in marks. In a longer word, one letter may differ. */
export function isClose(guess: string, word: string): boolean {
  const [a, b] = [withoutMarks(guess), withoutMarks(word)];
  if (b.length < 3) return a === b || plain(guess).includes(plain(word));
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  const restIsSame = (skipA: number, skipB: number) => a.slice(same + skipA) === b.slice(same + skipB);
  return a.includes(b) || restIsSame(1, 1) || restIsSame(1, 0) || restIsSame(0, 1);
}

/** Splits a word as its readers do: a letter keeps its marks, and a Hindi conjunct or an emoji stays whole. */
export const letters = (word: string): string[] =>
  word.match(/\p{RI}{2}|.(?:\u094d\p{L}|\u200d.|[\p{M}\p{DI}\p{EMod}\u0e33\u0eb3])*/gu) ?? [];

export const isRightToLeft = (word: string) => /^\P{L}*[\u0590-\u08ff]/u.test(word);
