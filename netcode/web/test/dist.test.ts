// Plays the tests of the whole client with the module that pages load: what has made it small has changed nothing.
process.env['OVERTIME_CLIENT'] = 'dist';
for (const name of ['callbacks', 'client', 'enter', 'input', 'predict', 'race', 'redundant', 'rows', 'server', 'status']) await import(`./${name}.test.js`);
export {};
