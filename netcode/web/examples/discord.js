// The manual's recipe for a Discord Activity. browser/publish.test.ts runs it.
import { Server } from 'overtime-client';
import { DiscordSDK } from '@discord/embedded-app-sdk';

const inDiscord = location.hostname.endsWith('.discordsays.com');
const server = new Server(location.origin, { singleUrl: inDiscord });
const clientId = location.hostname.split('.')[0];

// Discord answers one handshake for each frame: none from a second SDK, and none after a reload.
const discord = inDiscord ? new DiscordSDK(clientId) : undefined;
let mustSignIn = !performance.getEntriesByType('navigation').some((entry) => entry.toJSON().type === 'reload');

async function enter(options) {
  if (!discord) return server.enter(options);
  if (mustSignIn) {
    await discord.ready();
    const { code } = await discord.commands.authorize({ client_id: clientId, prompt: 'none', scope: ['identify'] });
    const { accessToken } = await server.signIn('discord', code);
    await discord.commands.authenticate({ access_token: accessToken }); // enables the SDK's other commands
    mustSignIn = false;
  }
  if (!server.account) throw new Error('Leave the Activity, and start it again.'); // storage is blocked
  return server.enter({ ...options, matchName: `discord:${discord.instanceId}` });
}

export { enter };
