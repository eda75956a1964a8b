// Plays the tests of the whole client with the module that pages load: what has made it small has changed nothing.
process.env['OVERTIME_CLIENT'] = 'dist';
const names = 'callbacks client enter fallback input line live moved predict queue race redundant regions replay ' +
  'rooms rows server status switch timing';
for (const name of names.split(' ')) await import(`./${name}.test.js`);
export {};
