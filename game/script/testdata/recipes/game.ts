// The games of docs/start/recipes.md and docs/start/from-colyseus.md.
import camp from './characters.ts';
import plaza from './chat.ts';
import hunt from './hunt.ts';

export default [camp, plaza, hunt];
