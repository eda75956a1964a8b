export interface PluginOptions {
    /** A folder of the game, or that of its program if its Go module has several. By default, the npm project's. */
    readonly program?: string;
    /** Arguments for overtime dev, such as ['--', '--bots', '0']. */
    readonly args?: readonly string[];
}
/**
 * Runs overtime dev for as long as Vite serves, and passes it every request that is not Vite's. If the variable
 * GAME_SERVER has a URL, that server gets them instead. A build first updates this package and the generated types.
 * Private files, such as words.server.ts, are neither served nor built into the page.
 */
export default function overtime(options?: PluginOptions): {
    name: string;
};
