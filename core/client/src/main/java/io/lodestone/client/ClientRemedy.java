package io.lodestone.client;

import io.lodestone.api.Remedy;
import org.jspecify.annotations.NullMarked;

/** What the hints of the client advise. */
@NullMarked
public enum ClientRemedy implements Remedy {
  /** Name the members' client addresses. */
  NAME_ENDPOINTS,
  /** Name the CA of the members' certificates. */
  NAME_CA,
  /** Accept any certificate of a member. */
  SKIP_VERIFICATION,
  /** Give the name that the members' certificates have. */
  NAME_SERVER,
  /** Give a client certificate and its key. */
  CLIENT_CERTIFICATE,
  /** Give a user and its password. */
  LOGIN,
  /** Give the password of a user. */
  PASSWORD,
  /** Give the destination a login of its own. */
  DESTINATION_LOGIN,
  /** Name the address at which a proxy listens. */
  PROXY_ADDRESS,
  /** Give a proxy and its caller the same admin token. */
  PROXY_ADMIN_TOKEN,
  /** Switch a proxy although the new cluster is behind. */
  FORCE_PROXY_SWITCH,
  /** Look at a proxy's status. */
  PROXY_STATUS,
  /** Promote a replica without knowing that its source is gone. */
  FORCE_PROMOTION
}
