// What the playground takes from the operator's console.

export * from '../../../../../cluster/admin/console/src/dom.js';
export * from '../../../../../cluster/admin/console/src/fields.js';
export * from '../../../../../cluster/admin/console/src/json.js';
