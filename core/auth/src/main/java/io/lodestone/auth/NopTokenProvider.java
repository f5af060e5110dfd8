package io.lodestone.auth;

import java.util.Optional;

/** Issues empty tokens and accepts none, as etcd does if the token type is empty. Immutable. */
public final class NopTokenProvider implements TokenProvider {
  @Override
  public Optional<Identity> identify(String token, long authRevision) {
    return Optional.empty();
  }

  @Override
  public String sign(String assigned, String user, long authRevision) {
    return assigned;
  }
}
