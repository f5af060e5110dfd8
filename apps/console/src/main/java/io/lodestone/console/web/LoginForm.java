package io.lodestone.console.web;

import io.lodestone.console.request.Failure;
import io.lodestone.console.text.Link;
import java.util.Optional;

/**
 * The ways to log in that the page offers.
 *
 * @param linkPrinted whether the console has just printed a new link
 * @param nextPage follows the login
 */
public record LoginForm(
    boolean byLink,
    boolean byPassword,
    boolean byProvider,
    boolean linkPrinted,
    String nextPage,
    Optional<Failure> failure) {
  /** A path of the login that leads on to the next page. */
  public String href(String path) {
    return Link.to(path).with("next", nextPage.equals("/") ? "" : nextPage).href();
  }
}
