/** Any file, as in `import model from './ship.glb' with { type: 'bytes' }`. */
declare module '*' with { type: 'bytes' } {
  const bytes: Uint8Array<ArrayBuffer>;
  export default bytes;
}
