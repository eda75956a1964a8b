// The files of Tiled are JSON under other names: maps, tilesets and object templates.
declare module '*.tmj';
declare module '*.tsj';
declare module '*.tj';
