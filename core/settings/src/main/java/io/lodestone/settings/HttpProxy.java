package io.lodestone.settings;

import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An HTTP proxy, and the login for it. Prints without the password. */
@NullMarked
public record HttpProxy(InetSocketAddress address, Optional<Login> login) {
  /** The JDK's client sends this header only to a proxy, and never through its tunnel. */
  public static final String LOGIN_HEADER = "Proxy-Authorization";

  /**
   * The JDK's client leaves the login out of a CONNECT unless this system property is empty. It
   * reads the property once, so a program sets it at its start.
   */
  public static final String DISABLED_TUNNEL_LOGINS = "jdk.http.auth.tunneling.disabledSchemes";

  /** What to do about the status 407. */
  public static final String LOGIN_HINT =
      "check the login in HTTPS_PROXY or HTTP_PROXY: http://USER:PASSWORD@HOST:PORT";

  public record Login(String user, String password) {
    /** Gives this login to a proxy that asks for one, and never to a server. */
    public Authenticator toAuthenticator() {
      return new Authenticator() {
        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
          return getRequestorType() == RequestorType.PROXY
              ? new PasswordAuthentication(user, password.toCharArray())
              : null;
        }
      };
    }

    @Override
    public String toString() {
      return user + ":***";
    }
  }

  /** The value of {@link #LOGIN_HEADER}, for Basic authentication. */
  public Optional<String> authorization() {
    return login
        .map(one -> (one.user() + ":" + one.password()).getBytes(StandardCharsets.UTF_8))
        .map(bytes -> "Basic " + Base64.getEncoder().encodeToString(bytes));
  }
}
