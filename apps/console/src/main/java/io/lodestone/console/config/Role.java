package io.lodestone.console.config;

/** What a user of the console may do. */
public enum Role {
  /** Reads everything but the data of Kubernetes' Secrets. */
  VIEWER,
  /** Also changes things, and reveals Secrets. */
  OPERATOR
}
