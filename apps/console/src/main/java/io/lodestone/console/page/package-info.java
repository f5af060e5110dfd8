/**
 * What each page shows. A page is a record with a method {@code load}. Its template renders the
 * record as HTML, and the JSON routes return the same record: the names of its components are part
 * of the API. Runs on the threads of requests.
 */
package io.lodestone.console.page;
