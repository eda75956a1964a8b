// A seat's forms: one for each command, and one for the input.

import { plain } from './api.js';
import type { Game } from './game.js';
import { button, Editor, el, type Row, Rows, text } from './shared.js';

type Input = Record<string, unknown>;

/** The path of the only form of a game on rows, whose commands are any text. */
const TEXT = 'command';

export class Forms {
  readonly el = el('div', 'forms');
  hasInput = false;
  private game: Game | undefined;
  private held: Input = {};
  private tapped: Input = {};
  private readonly rows = new Rows<string>(this.el, (path) => this.game!.signature(path), (path) => this.make(path));
  /** Why the latest command has failed. It stands below that command's form, since the log may be out of view. */
  private readonly failure = el('p', 'bad failure');

  /** send calls failed if the command has no effect. */
  constructor(private readonly send: (command: string, argument: unknown, failed: (why: string) => void) => void) {}

  /** Shows the forms of a build. Those that have not changed keep what was entered. */
  show(game: Game, plays: boolean): void {
    this.game = game;
    this.hasInput = plays && game.fields('input').length > 0;
    const commands = game.fields('commands').map((name) => `commands.${name}`);
    const [bare, others] = [true, false].map((want) => commands.filter((path) => this.isBare(path) === want));
    if (!this.hasInput) this.held = {};
    this.rows.show(game.about.shown ? [...bare!, ...others!, ...(this.hasInput ? ['input'] : [])] : [TEXT]);
  }

  /** Returns the input. A tap is in it once, which the client turns into a press of one tick. */
  input(): Input {
    const { tapped } = this;
    this.tapped = {};
    return { ...this.held, ...tapped };
  }

  private isBare(path: string): boolean {
    return this.game!.type(path) === 'struct' && this.game!.fields(path).length === 0;
  }

  private make(path: string): Row<string> {
    const name = path.replace('commands.', '');
    const form = el('form', this.isBare(path) ? 'bare' : '');
    form.setAttribute('aria-label', name);
    const editor = new Editor(path === TEXT ? '' : this.game!.blank(path), this.game!.guide(path));
    const trouble = el('p', 'bad');
    const reading = (use: (value: unknown) => void) => (e: Event) => {
      e.preventDefault();
      try {
        use(plain(editor.read()));
        text(trouble, '');
      } catch (err) {
        text(trouble, (err as Error).message);
      }
    };
    if (path === 'input') {
      this.held = {};
      form.oninput = form.onsubmit = reading((value) => (this.held = value as Input));
      const buttons = this.game!.fields(path).filter((field) => this.game!.type(`input.${field}`) === 'bool');
      const taps = buttons.map((field) => button(`Tap ${field}`, '', () => (this.tapped[field] = true)));
      form.append(el('span', 'dim', 'Held input'), editor.el, ...taps, trouble);
    } else {
      const failed = (why: string) => {
        text(this.failure, why);
        form.append(this.failure);
        this.failure.scrollIntoView({ block: 'nearest' });
      };
      form.onsubmit = reading((value) => {
        this.failure.remove();
        this.send(name, value, failed);
      });
      form.append(el('button', 'send', name), ...(this.isBare(path) ? [] : [editor.el, trouble]));
    }
    return { el: form, show: () => {} };
  }
}
