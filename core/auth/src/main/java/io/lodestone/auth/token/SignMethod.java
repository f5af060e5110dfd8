package io.lodestone.auth.token;

import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.SignatureGenerationException;
import com.auth0.jwt.exceptions.SignatureVerificationException;
import com.auth0.jwt.interfaces.DecodedJWT;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The signature algorithms for JWTs: the values of {@code sign-method} in etcd's {@code
 * --auth-token}.
 */
enum SignMethod {
  HS256,
  HS384,
  HS512,
  RS256,
  RS384,
  RS512,
  PS256,
  PS384,
  PS512,
  ES256,
  ES384,
  ES512,
  /** Not in etcd 3.5. */
  EdDSA;

  static Optional<SignMethod> of(String name) {
    return Arrays.stream(values()).filter(method -> method.name().equals(name)).findFirst();
  }

  Algorithm algorithm(TokenKeys keys) {
    return switch (this) {
      case HS256 -> Algorithm.HMAC256(keys.secret());
      case HS384 -> Algorithm.HMAC384(keys.secret());
      case HS512 -> Algorithm.HMAC512(keys.secret());
      case RS256 -> rsa(keys, Algorithm::RSA256);
      case RS384 -> rsa(keys, Algorithm::RSA384);
      case RS512 -> rsa(keys, Algorithm::RSA512);
      case PS256 -> JcaAlgorithm.pss(256, keys.rsa());
      case PS384 -> JcaAlgorithm.pss(384, keys.rsa());
      case PS512 -> JcaAlgorithm.pss(512, keys.rsa());
      case ES256 -> ec(keys, 256, Algorithm::ECDSA256);
      case ES384 -> ec(keys, 384, Algorithm::ECDSA384);
      case ES512 -> ec(keys, 521, Algorithm::ECDSA512);
      case EdDSA -> JcaAlgorithm.ed25519(keys.ed25519());
    };
  }

  private static Algorithm rsa(
      TokenKeys keys, BiFunction<RSAPublicKey, RSAPrivateKey, Algorithm> maker) {
    KeyPair pair = keys.rsa();
    return maker.apply((RSAPublicKey) pair.getPublic(), (RSAPrivateKey) pair.getPrivate());
  }

  private static Algorithm ec(
      TokenKeys keys, int fieldBits, BiFunction<ECPublicKey, ECPrivateKey, Algorithm> maker) {
    KeyPair pair = keys.ec(fieldBits);
    return maker.apply((ECPublicKey) pair.getPublic(), (ECPrivateKey) pair.getPrivate());
  }

  /**
   * Signs and verifies JWTs by algorithms of the JDK that the JWT library does not support itself:
   * RSA-PSS and Ed25519. Immutable.
   */
  private static final class JcaAlgorithm extends Algorithm {
    private static final int PSS_TRAILER = 1;

    private final String jcaName;
    private final Optional<AlgorithmParameterSpec> parameters;
    private final KeyPair keys;

    private JcaAlgorithm(
        String name, String jcaName, Optional<AlgorithmParameterSpec> parameters, KeyPair keys) {
      super(name, jcaName);
      this.jcaName = jcaName;
      this.parameters = parameters;
      this.keys = keys;
    }

    /**
     * RSA-PSS with SHA-2 of {@code bits} bits: 256, 384 or 512; the salt is as long as the hash.
     */
    static Algorithm pss(int bits, KeyPair keys) {
      String hash = "SHA-" + bits;
      PSSParameterSpec parameters =
          new PSSParameterSpec(
              hash, "MGF1", new MGF1ParameterSpec(hash), bits / Byte.SIZE, PSS_TRAILER);
      return new JcaAlgorithm("PS" + bits, "RSASSA-PSS", Optional.of(parameters), keys);
    }

    static Algorithm ed25519(KeyPair keys) {
      return new JcaAlgorithm("EdDSA", "Ed25519", Optional.empty(), keys);
    }

    @Override
    public void verify(DecodedJWT jwt) {
      try {
        Signature signature = signature();
        signature.initVerify(keys.getPublic());
        signature.update(
            (jwt.getHeader() + "." + jwt.getPayload()).getBytes(StandardCharsets.US_ASCII));
        if (!signature.verify(Base64.getUrlDecoder().decode(jwt.getSignature()))) {
          throw new SignatureVerificationException(this);
        }
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        throw new SignatureVerificationException(this, e);
      }
    }

    @Override
    public byte[] sign(byte[] content) {
      try {
        Signature signature = signature();
        signature.initSign(keys.getPrivate());
        signature.update(content);
        return signature.sign();
      } catch (GeneralSecurityException e) {
        throw new SignatureGenerationException(this, e);
      }
    }

    private Signature signature() throws GeneralSecurityException {
      Signature signature = Signature.getInstance(jcaName);
      if (parameters.isPresent()) {
        signature.setParameter(parameters.get());
      }
      return signature;
    }
  }
}
