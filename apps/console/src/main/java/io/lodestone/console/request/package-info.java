/** What a request asks for, and why one fails, apart from any web server. Immutable. */
package io.lodestone.console.request;
