// The figures and things, as pixels. Each letter is a color of the palette; C and c are a sprite's own color.

const palette: Record<string, string> = {
  k: '#1a1424', w: '#f4ecd8', g: '#a9a7bd', G: '#66637e', s: '#f2c09a', b: '#8a5a38', B: '#553520',
  y: '#ffd257', o: '#d98a2b', r: '#e04b4b', l: '#8be06a', L: '#459a4a', p: '#a06be0', P: '#553a8a', e: '#7df2ff',
};

const pixels = {
  hero: `
    ...kkkkkk...
    ..kCCCCCCk..
    .kCCCCCCCCk.
    .kCcssssssk.
    .kCcskssksk.
    .kccssssssk.
    ..kccsssck..
    .kCCCCCCCCk.
    kscCCCCCCcsk
    .kkbbyybbkk.
    ..kcCCCCck..
    ..kBBkkBBk..`,
  slime: `
    ....kkkk....
    ..kkllllkk..
    .klwlllllLk.
    .kllklllklk.
    klllklllklLk
    kllllllllLLk
    kLLlllllLLLk
    .kkkkkkkkkk.`,
  bat: `
    k....k.k....k
    kk..kpkpk..kk
    kPkkpppppkkPk
    kPPPprprpPPPk
    kPPPpppppPPPk
    .kPkkpwpkkPk.
    ..k..kkk..k..`,
  archer: `
    ..kkkkkk....
    .kwwwwwwk.b.
    .kwkkwkkk.gb
    .kwkrwkrk.gb
    .kwwwwwwk.gb
    ..kwkwkk..gb
    .kgwwwwwwwwb
    .kgkgwgk..gb
    ..kkwwwk..gb
    ..kwkkwk..b.
    ..kwkkwk....`,
  ogre: `
    ...w......w.....
    ...kwkkkkwk..kk.
    ..kllllllllkkbbk
    ..klkkllkklkkbbk
    ..kllrllrllkkbbk
    ..klwkkkkwlkkBbk
    .kkllllllllkkBk.
    kllLllllllLllBk.
    klLkllllllkLllk.
    klLkLllllLkkkk..
    .kkkbbyybbk.....
    ...kbBbbBbk.....
    ...kLLkkLLk.....
    ..kLLLkkLLLk....`,
  lich: `
    ...y.yy.y....e..
    ...yyyyyy...ewe.
    ..kwwwwwwk...e..
    .kPwkkwkkPk..b..
    .kPwkewkePk..b..
    .kPwwwwwwPk..b..
    .kPPwkwkPPk..b..
    kpPPPPPPPPpkwb..
    kpppPyyPppppwb..
    kwppPPPPpppk.b..
    .kppPPPPppk..b..
    .kppPPPPppk..b..
    kpppPPPPpppk.b..
    kpPpPPPPpPpk.b..
    .kkkkkkkkkk..b..`,
  chest: `
    .kkkkkkkkkk.
    kbbobbbbobbk
    kbbobbbbobbk
    kooooyyooook
    kBBoBykBoBBk
    kBBoBBBBoBBk
    kBBoBBBBoBBk
    .kkkkkkkkkk.`,
  gold: `
    .kkkk.
    kywyyk
    kyyyok
    kyyyok
    kyoook
    .kkkk.`,
  potion: `
    ..kbbk..
    ..kggk..
    .kwrrrk.
    kwrrrrrk
    krrrrrrk
    krrrrrrk
    .kkkkkk.`,
  sword: `
    .......kkk
    ......kwCk
    .....kwCck
    ....kwCck.
    .kkkwCck..
    .kykCck...
    ..kyykk...
    .kbkkyk...
    kbk..k....`,
  armor: `
    .kkk..kkk.
    kwCCkkCCck
    kCCCCCCCck
    kkCwCCCckk
    .kCCCCCck.
    .kCCCCCck.
    .kbbyybbk.
    .kkkkkkkk.`,
};

export type SpriteName = keyof typeof pixels;

/** Draws a sprite on a canvas of its own. With flash, all of it is white. */
export function paintSprite(name: SpriteName, color = '', flash = false): HTMLCanvasElement {
  const rows = pixels[name].trim().split(/\s+/);
  const canvas = Object.assign(document.createElement('canvas'), { width: rows[0]!.length, height: rows.length });
  const pen = canvas.getContext('2d')!;
  rows.forEach((row, y) => {
    for (const [x, letter] of [...row].entries()) {
      if (letter === '.') continue;
      pen.fillStyle = flash ? 'white' : (palette[letter] ?? color);
      pen.fillRect(x, y, 1, 1);
      pen.fillStyle = '#0005';
      if (letter === 'c') pen.fillRect(x, y, 1, 1);
    }
  });
  return canvas;
}

const painted = new Map<string, HTMLCanvasElement>();

/** As paintSprite, but paints each variant only once. */
export function sprite(name: SpriteName, color = '', flash = false): HTMLCanvasElement {
  const key = [name, color, flash].join();
  if (!painted.has(key)) painted.set(key, paintSprite(name, color, flash));
  return painted.get(key)!;
}

export const heroColor = (hue: number): string => `hsl(${hue} 70% 60%)`;
