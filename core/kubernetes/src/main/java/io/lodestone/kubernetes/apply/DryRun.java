package io.lodestone.kubernetes.apply;

/** The values of {@code --dry-run}, as kubectl has them. */
public enum DryRun {
  NONE,
  /** Only reads from the API server. */
  CLIENT,
  /** The API server validates and admits each write, and stores none. */
  SERVER
}
