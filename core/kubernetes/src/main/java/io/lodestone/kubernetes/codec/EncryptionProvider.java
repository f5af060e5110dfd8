package io.lodestone.kubernetes.codec;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/**
 * The ciphers of Kubernetes' encryption at rest whose keys stand in the API server's configuration.
 * Each stores a random nonce, followed by the ciphertext.
 */
enum EncryptionProvider {
  AESCBC(16),
  /** Also authenticates the etcd key, so a value cannot be moved to another one. */
  AESGCM(12),
  /** NaCl's secretbox: a Poly1305 tag, followed by the XSalsa20 ciphertext. */
  SECRETBOX(24);

  private static final int TAG_BYTES = 16;

  private final int nonceBytes;

  EncryptionProvider(int nonceBytes) {
    this.nonceBytes = nonceBytes;
  }

  boolean acceptsKeyOf(int bytes) {
    return bytes == 32 || (this != SECRETBOX && (bytes == 16 || bytes == 24));
  }

  ByteString encrypt(ByteString secret, ByteString etcdKey, ByteString plain)
      throws GeneralSecurityException {
    byte[] nonce = new byte[nonceBytes];
    new SecureRandom().nextBytes(nonce);
    return ByteString.copyFrom(nonce)
        .concat(crypt(Cipher.ENCRYPT_MODE, secret, nonce, etcdKey, plain));
  }

  ByteString decrypt(ByteString secret, ByteString etcdKey, ByteString stored)
      throws GeneralSecurityException {
    if (stored.size() < nonceBytes + TAG_BYTES) {
      throw new GeneralSecurityException("the ciphertext is truncated");
    }
    byte[] nonce = stored.substring(0, nonceBytes).toByteArray();
    return crypt(Cipher.DECRYPT_MODE, secret, nonce, etcdKey, stored.substring(nonceBytes));
  }

  private ByteString crypt(
      int mode, ByteString secret, byte[] nonce, ByteString etcdKey, ByteString input)
      throws GeneralSecurityException {
    if (this == SECRETBOX) {
      return secretbox(mode, secret, nonce, input);
    }
    SecretKeySpec key = new SecretKeySpec(secret.toByteArray(), "AES");
    Cipher cipher;
    if (this == AESGCM) {
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
      cipher.updateAAD(etcdKey.toByteArray());
    } else {
      cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
      cipher.init(mode, key, new IvParameterSpec(nonce));
    }
    return ByteString.copyFrom(cipher.doFinal(input.toByteArray()));
  }

  private static ByteString secretbox(int mode, ByteString secret, byte[] nonce, ByteString input)
      throws AEADBadTagException {
    XSalsa20Engine stream = new XSalsa20Engine();
    stream.init(true, new ParametersWithIV(new KeyParameter(secret.toByteArray()), nonce));
    byte[] macKey = xor(stream, new byte[32]);
    if (mode == Cipher.ENCRYPT_MODE) {
      byte[] ciphertext = xor(stream, input.toByteArray());
      return ByteString.copyFrom(tag(macKey, ciphertext)).concat(ByteString.copyFrom(ciphertext));
    }
    byte[] ciphertext = input.substring(TAG_BYTES).toByteArray();
    if (!MessageDigest.isEqual(
        tag(macKey, ciphertext), input.substring(0, TAG_BYTES).toByteArray())) {
      throw new AEADBadTagException();
    }
    return ByteString.copyFrom(xor(stream, ciphertext));
  }

  private static byte[] xor(XSalsa20Engine stream, byte[] bytes) {
    stream.processBytes(bytes, 0, bytes.length, bytes, 0);
    return bytes;
  }

  private static byte[] tag(byte[] macKey, byte[] ciphertext) {
    Poly1305 mac = new Poly1305();
    mac.init(new KeyParameter(macKey));
    mac.update(ciphertext, 0, ciphertext.length);
    byte[] tag = new byte[TAG_BYTES];
    mac.doFinal(tag, 0);
    return tag;
  }
}
