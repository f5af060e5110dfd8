package io.lodestone.auth.token;

import io.lodestone.api.LodestoneException;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * The keys for signing and verifying JWTs, from the files that {@code pub-key} and {@code priv-key}
 * in etcd's {@code --auth-token} name. With a public key alone, tokens can only be verified.
 * Immutable.
 */
record TokenKeys(Optional<Path> publicFile, Optional<Path> privateFile) {
  private static final String MISSING = "auth: missing key data";

  /** The only key of HMAC: all bytes of the file {@code priv-key}, whatever its length. */
  byte[] secret() {
    byte[] secret = privateFile.map(TokenKeys::bytes).orElse(new byte[0]);
    if (secret.length == 0) {
      throw new LodestoneException(MISSING, "set priv-key to a file with the secret");
    }
    return secret;
  }

  private static byte[] bytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new LodestoneException(
          "the token key " + file + " cannot be read: " + e.getMessage(),
          "set a readable file in --auth-token",
          e);
    }
  }

  boolean canSign() {
    return privateFile.isPresent();
  }

  KeyPair rsa() {
    KeyPair keys = pair();
    if (!(keys.getPublic() instanceof RSAKey)) {
      throw misfit(keys, "an RSA key");
    }
    return keys;
  }

  /** A key on the elliptic curve with {@code fieldBits} bits: 256, 384 or 521. */
  KeyPair ec(int fieldBits) {
    KeyPair keys = pair();
    if (!(keys.getPublic() instanceof ECKey key)
        || key.getParams().getCurve().getField().getFieldSize() != fieldBits) {
      throw misfit(keys, "an EC key on the curve P-" + fieldBits);
    }
    return keys;
  }

  KeyPair ed25519() {
    KeyPair keys = pair();
    if (!keys.getPublic().getAlgorithm().startsWith("Ed")) {
      throw misfit(keys, "an Ed25519 key");
    }
    return keys;
  }

  /** The public key, and the private key if one was given. */
  private KeyPair pair() {
    if (privateFile.isEmpty()) {
      return new KeyPair(PemFiles.publicKey(publicFile.orElseThrow(TokenKeys::missing)), null);
    }
    PrivateKey secret = PemFiles.privateKey(privateFile.get());
    PublicKey open = PublicHalf.of(secret);
    if (publicFile.isPresent() && !PemFiles.publicKey(publicFile.get()).equals(open)) {
      throw new LodestoneException(
          "auth: public and private keys don't match", "provide both halves of the same key pair");
    }
    return new KeyPair(open, secret);
  }

  private static LodestoneException missing() {
    return new LodestoneException(MISSING, "set pub-key, priv-key or both to a PEM file");
  }

  private static LodestoneException misfit(KeyPair keys, String needed) {
    return new LodestoneException(
        "the sign-method needs "
            + needed
            + ", but the token key is "
            + keys.getPublic().getAlgorithm(),
        "ES256 goes with P-256, ES384 with P-384, ES512 with P-521, RS and PS with RSA");
  }

  /** The public key that belongs to a private one. */
  private static final class PublicHalf {
    private PublicHalf() {}

    static PublicKey of(PrivateKey key) {
      try {
        AsymmetricKeyParameter secret =
            PrivateKeyFactory.createKey(PrivateKeyInfo.getInstance(key.getEncoded()));
        return new JcaPEMKeyConverter()
            .getPublicKey(SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(open(secret)));
      } catch (IOException e) {
        throw unusable(key.getAlgorithm(), e);
      }
    }

    private static AsymmetricKeyParameter open(AsymmetricKeyParameter secret) {
      if (secret instanceof RSAPrivateCrtKeyParameters rsa) {
        return new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
      }
      if (secret instanceof ECPrivateKeyParameters ec) {
        ECDomainParameters domain = ec.getParameters();
        return new ECPublicKeyParameters(domain.getG().multiply(ec.getD()).normalize(), domain);
      }
      if (secret instanceof Ed25519PrivateKeyParameters edwards) {
        return edwards.generatePublicKey();
      }
      throw unusable(
          secret.getClass().getSimpleName().replaceFirst("(Private)?KeyParameters$", ""), null);
    }

    private static LodestoneException unusable(String kind, IOException cause) {
      return new LodestoneException(
          "tokens cannot be signed with a key of kind " + kind,
          "use an RSA, EC or Ed25519 key",
          cause);
    }
  }
}
