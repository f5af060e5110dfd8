package io.lodestone.kubernetes.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.HttpURLConnection;

/**
 * An API server's answer.
 *
 * @param status the HTTP status code
 * @param body an object, or a {@code Status} for a refusal; empty if the answer is not JSON
 */
public record ApiResponse(int status, ObjectNode body) {
  public boolean isSuccess() {
    return status / 100 == 2;
  }

  public boolean isNotFound() {
    return status == HttpURLConnection.HTTP_NOT_FOUND;
  }

  public boolean isAlreadyExists() {
    return !isSuccess() && body.path("reason").asText().equals("AlreadyExists");
  }

  /** Whether the answer is an object that Kubernetes has begun to delete. */
  public boolean isTerminating() {
    return body.path("metadata").hasNonNull("deletionTimestamp");
  }

  /** Why the request was refused, in the server's words. */
  public String message() {
    return body.path("message").asText("the server answered with HTTP status " + status);
  }
}
