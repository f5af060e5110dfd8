package io.lodestone.console.auth;

import io.lodestone.console.config.Role;

/** A user of the console, under the name that the audit log records. */
public record ConsoleUser(String name, Role role) {
  public boolean mayChange() {
    return role == Role.OPERATOR;
  }
}
