package io.lodestone.ports.http;

import java.util.concurrent.CompletableFuture;

/** Answers the HTTP requests for one path. Thread-safe; never blocks. */
@FunctionalInterface
public interface HttpPage {
  CompletableFuture<HttpReply> answer(PageRequest request);
}
