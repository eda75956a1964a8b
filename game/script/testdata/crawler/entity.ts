import { current, float, struct, uint32 } from 'overtime/game';

/** All that stands or moves in the dungeon. */
export abstract class Entity extends struct('Entity', {
  id: uint32.show('id'),
  owner: uint32.show('owner'),
  x: float.show('linear'),
  y: float.show('linear'),
}) {
  constructor(fields?: Partial<Entity>) {
    super({ id: current.tick.newID(), ...fields });
  }

  get dungeon() {
    return current.state;
  }

  distance(to: Entity) {
    return Math.abs(to.x - this.x) + Math.abs(to.y - this.y);
  }

  near(reach: number) {
    return [...this.dungeon.entities.values()].filter((e) => e !== this && this.distance(e) <= reach);
  }

  /** Returns what it is busy with. */
  focus() {
    return this.dungeon.entities.get(this.id) ?? null;
  }

  remove() {
    return this.dungeon.entities.delete(this.id);
  }

  abstract update(): void;
}
