package io.lodestone.proxy.call;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Remembers the most recently used tokens: whose they are, and whether an earlier cluster has
 * issued them. It never decides whether a token is valid; the cluster does. Confined to the proxy
 * thread.
 */
public final class Logins {
  private static final int MOST_TOKENS = 20_000;

  /** etcd's simple tokens end with the Raft index of the login. */
  private static final Pattern SIMPLE_TOKEN = Pattern.compile("[A-Za-z]{1,32}\\.[0-9]{1,20}");

  /** A simple token that no cluster knows. */
  private static final String INVALID_TOKEN = "expired.0";

  private final Map<String, Login> byToken = new LinkedHashMap<>(16, 0.75f, true);

  private record Login(Optional<String> user, boolean expired) {}

  /** Records a login that the cluster has accepted. */
  public void add(String token, String user) {
    put(token, new Login(Optional.of(user), false));
  }

  /** The user who has logged in with {@code token} through this proxy. */
  Optional<String> user(String token) {
    Login known = byToken.get(token);
    if (known == null && SIMPLE_TOKEN.matcher(token).matches()) {
      put(token, new Login(Optional.empty(), false));
    }
    return known == null ? Optional.empty() : known.user();
  }

  private void put(String token, Login login) {
    byToken.put(token, login);
    if (byToken.size() > MOST_TOKENS) {
      byToken.remove(byToken.keySet().iterator().next());
    }
  }

  /**
   * Marks all simple tokens as those of an earlier cluster. etcd does not refuse such a token at
   * once: it first waits until its own log has reached the token's index, which may take for ever.
   */
  public void expireSimpleTokens() {
    byToken.replaceAll(
        (token, login) -> new Login(login.user(), SIMPLE_TOKEN.matcher(token).matches()));
  }

  /** The metadata to send. An expired token is replaced, so that the cluster refuses it at once. */
  public CallMetadata current(CallMetadata metadata) {
    boolean expired = metadata.token().map(byToken::get).filter(Login::expired).isPresent();
    return expired ? metadata.withToken(INVALID_TOKEN) : metadata;
  }
}
