/**
 * Serves the console over HTTP, by Javalin on Jetty. {@link io.lodestone.console.web.Routes} lists
 * all paths, and {@code AccessControl} stands before each. The templates are in {@code
 * src/main/jte}. Runs on Jetty's threads.
 */
package io.lodestone.console.web;
