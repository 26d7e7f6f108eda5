// flight: the client of the Arrow Flight status API.
export { callAction, FlightClient } from './client.ts';
export { type ClientTls, tlsOptions, withTlsTrouble } from './client-tls.ts';
export { type Addresses, addressesOf, type Dialing, dialing, isLocalhost, portOf } from './dialing.ts';
export { endpointOf } from './endpoint.ts';
