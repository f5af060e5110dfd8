// Runs the npm package oidc-provider for one client: node provider.mjs PACKAGE ISSUER CALLBACK
// Anybody may log in under any name, which is also the user's only group.
// "entra" has claims as Microsoft Entra sends them, and "unscoped" is refused as Keycloak refuses an unknown scope.
import {createServer} from 'node:http';

const [folder, issuer, callback] = process.argv.slice(2);
const {default: Provider} = await import(`${folder}/lib/index.js`);
const provider = new Provider(issuer, {
  clients: [{client_id: 'console', client_secret: 's3cret', redirect_uris: [callback]}],
  claims: {email: ['email', 'email_verified'], profile: ['preferred_username'], groups: ['groups']},
  features: {devInteractions: {enabled: false}},
  pkce: {required: () => true},
  findAccount: (context, name) => ({
    accountId: name,
    claims: () => (name === 'entra'
        ? {sub: name, email: 'sre@example.com', preferred_username: 'ada@example.com', groups: ['dev']}
        : {sub: name, email: `${name}@example.com`, email_verified: true, groups: [name]}),
  }),
});

async function interact(request, response) {
  const name = new URL(request.url, issuer).searchParams.get('name');
  if (!name) {
    response.setHeader('Content-Type', 'text/html');
    return response.end('<form><label>Name <input name="name"></label><button>Continue</button></form>');
  }
  if (name === 'unscoped') {
    return provider.interactionFinished(request, response, {error: 'invalid_scope', error_description: 'Invalid scopes: groups'});
  }
  const grant = new provider.Grant({accountId: name, clientId: 'console'});
  grant.addOIDCScope('openid profile email groups');
  await provider.interactionFinished(request, response, {login: {accountId: name}, consent: {grantId: await grant.save()}});
}

const serve = provider.callback();
createServer((request, response) => (request.url.startsWith('/interaction/') ? interact : serve)(request, response))
    .listen(new URL(issuer).port, '127.0.0.1', () => console.log('listening'));
