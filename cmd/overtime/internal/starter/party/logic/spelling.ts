// Compares and splits words of any language. It avoids Intl, whose results differ between versions of Node.js.
import spellings from './spellings.json'; // what Unicode does not equate; it applies to lower case in NFKD

/** Spaces, invisible characters, optional signs of Hebrew and Arabic, and punctuation, except as in C# or 3.14. */
const ignored = /[\p{Z}\p{Cc}\p{DI}\u0591-\u05c7\u064b-\u0652\u0640`ʻʼ]|(?![#%&*@]|(?<=\d).\d)\p{P}/gu;
const respell = (text: string, table: Record<string, string>) =>
  Object.entries(table).reduce((done, [from, to]) => done.replaceAll(from, to), text.normalize('NFKD'));
const fold = (letter: string) => letter.toLowerCase().toUpperCase().toLowerCase(); // Unicode's case folding, except ı

/** Leaves out what makes no other word, such as case. Marks stay: かき is not かぎ, and ma is not má. */
export const plain = (text: string) => respell(text.normalize('NFKD').replace(/[^ı]/gu, fold), spellings.same)
  .replace(/[ァ-ヶ]/g, (kana) => String.fromCharCode(kana.charCodeAt(0) - 0x60)) // katakana to hiragana
  .replace(/(o|u(?=.y))([\u0300\u0301\u0303\u0309\u0323])([aey])/g, '$1$3$2') // Vietnamese has both hòa and hoà
  .replace(ignored, '').normalize();

const turkish = (text: string) => plain(text.normalize().replaceAll('I', 'ı')); // there, I is the capital of ı
const bare = (text: string) => respell(plain(text), spellings.close).replace(/[\p{M}\p{P}]/gu, '');
export const isSame = (a: string, b: string) => plain(a) === plain(b) || turkish(a) === turkish(b);

/** Whether a guess contains the word, or differs from it only in marks. In a longer word, one letter may differ. */
export const isClose = (guess: string, word: string) => plain(guess).includes(plain(word)) ||
  [word, respell(plain(word), spellings.spelledOut)].some((written) => isNear(bare(guess), bare(written)));

function isNear(a: string, b: string): boolean {
  const same = [...a.split(''), ''].findIndex((unit, i) => unit !== b[i]); // the length of the common start
  const restIsSame = (skipA: number, skipB: number) => a.slice(same + skipA) === b.slice(same + skipB);
  return b.length < 3 ? a === b : a.includes(b) || restIsSame(1, 1) || restIsSame(1, 0) || restIsSame(0, 1);
}

/** Splits a word as its readers do: a letter keeps its marks, and a Hindi conjunct or an emoji stays whole. */
export const letters = (word: string): string[] =>
  word.match(/\p{RI}{2}|.(?:\u094d\p{L}|\u200d.|[\p{M}\p{DI}\p{EMod}\u0e33\u0eb3])*/gu) ?? [];

export const isRightToLeft = (word: string) => /^\P{L}*[\u0590-\u08ff]/u.test(word);
