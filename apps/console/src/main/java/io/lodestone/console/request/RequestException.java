package io.lodestone.console.request;

import io.lodestone.api.LodestoneException;

/** Refuses a request, with the HTTP status that says why. */
public final class RequestException extends LodestoneException {
  private final int status;

  public RequestException(int status, String message, String hint) {
    super(message, hint);
    this.status = status;
  }

  public static RequestException invalid(String message, String hint) {
    return new RequestException(400, message, hint);
  }

  public static RequestException forbidden(String message, String hint) {
    return new RequestException(403, message, hint);
  }

  public static RequestException notFound(String message, String hint) {
    return new RequestException(404, message, hint);
  }

  public static RequestException conflict(String message, String hint) {
    return new RequestException(409, message, hint);
  }

  public static RequestException unavailable(String message, String hint) {
    return new RequestException(503, message, hint);
  }

  public int status() {
    return status;
  }
}
