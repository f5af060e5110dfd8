/** The commands for authentication, users and roles. */
package io.lodestone.ctl.auth;
