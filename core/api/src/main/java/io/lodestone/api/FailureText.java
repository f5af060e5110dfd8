package io.lodestone.api;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Describes a failure of the JDK or of a library in plain words, without class names or the
 * library's internals. Stateless.
 *
 * <pre>
 * io exception: finishConnect(..) failed with error(-111): Connection refused
 *   becomes: connection refused
 * java.nio.file.AccessDeniedException: /backups
 *   becomes: /backups: permission denied
 * </pre>
 *
 * <p>Most libraries are not on this module's class path, and some are shaded, so their failures are
 * recognized by name and by text.
 */
public final class FailureText {
  private static final String TIMED_OUT = "timed out";
  private static final String CLOSED = "the connection was closed";
  private static final String NOT_GRPC = "the server did not answer with gRPC";
  private static final int MAX_CAUSES = 32;

  /** Class names, and what the AWS SDK and Netty put around the actual message. */
  private static final Pattern NOISE =
      Pattern.compile(
          "\\b(?:[a-z]\\w*\\.){2,}[A-Z][\\w$]*(?:Exception|Error): "
              + "| ?\\((?:Service|SDK Attempt Count): [^)]*\\)"
              + "|Unable to execute HTTP request: "
              + "|\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

  private static final Pattern POSITION = Pattern.compile("line:? (\\d+), column:? (\\d+)");
  private static final Pattern EXPECTED_HOST =
      Pattern.compile("(?:matching(?: ip address)?|hostname) (\\S+) (?:found|not verified)");
  private static final Pattern TLS_ALERT = Pattern.compile("received fatal alert: (\\w+)");

  private FailureText() {}

  /** Returns the message of a failure, followed by whatever its causes add to it. */
  public static String of(Throwable failure) {
    String text = reason(failure);
    Throwable cause = failure.getCause();
    if (cause == null || (!(failure instanceof LodestoneException) && isExplained(failure))) {
      return text;
    }
    if (cause instanceof LodestoneException) {
      String inner = of(cause);
      String known = reason(cause);
      return text.contains(known) ? text + inner.substring(known.length()) : text + ": " + inner;
    }
    String more = cause instanceof FileSystemException file ? problemOf(file, text) : of(cause);
    boolean isKnown = text.toLowerCase(Locale.ROOT).contains(more.toLowerCase(Locale.ROOT));
    return isKnown || isWithoutMessage(cause) ? text : text + ": " + more;
  }

  /** Returns why something failed, as a clause that can follow a colon. */
  public static String reason(Throwable failure) {
    if (failure instanceof LodestoneException) {
      return String.valueOf(failure.getMessage());
    }
    if (failure instanceof FileSystemException file) {
      return problemOf(file, "");
    }
    return ofNetwork(failure)
        .or(() -> statusOf(failure).map(FailureText::reason))
        .or(() -> ofParser(failure))
        .orElseGet(() -> ofMessage(failure));
  }

  /** Returns why a call failed. What the server has said stays as it is. */
  public static String reason(Status status) {
    Optional<String> ofNetwork =
        Optional.ofNullable(status.getCause()).flatMap(FailureText::ofNetwork);
    if (ofNetwork.isPresent()) {
      return ofNetwork.get();
    }
    String said = Objects.requireNonNullElse(status.getDescription(), "");
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && !said.startsWith("etcdserver")) {
      return TIMED_OUT;
    }
    if (hasAny(said, "invalid content-type", "HTTP status code")) {
      return NOT_GRPC;
    }
    if (status.getCause() instanceof ClosedChannelException
        || hasAny(
            said, "Network closed", "GOAWAY", "Goaway", "RST_STREAM", "HTTP/2", "Keepalive")) {
      return CLOSED;
    }
    if (status.getCause() != null) {
      String cause = reason(status.getCause());
      return said.isEmpty() || said.equals("io exception") || said.contains(cause)
          ? cause
          : said + ": " + cause;
    }
    return said.isEmpty() ? words(status.getCode().name()) : said;
  }

  /** Returns what is wrong with a file, without its path. */
  public static String problemOf(FileSystemException failure) {
    if (failure.getReason() != null) {
      return failure.getReason();
    }
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "already exists";
    }
    if (failure instanceof DirectoryNotEmptyException) {
      return "directory not empty";
    }
    return failure instanceof NotDirectoryException ? "not a directory" : "cannot be accessed";
  }

  /** Returns the same after the file's path, unless {@code context} has that already. */
  private static String problemOf(FileSystemException failure, String context) {
    String path =
        Stream.of(failure.getFile(), failure.getOtherFile())
            .filter(Objects::nonNull)
            .collect(Collectors.joining(" -> "));
    return context.contains(path) ? problemOf(failure) : path + ": " + problemOf(failure);
  }

  /**
   * Rewords the end of a message that quotes its cause, after a colon or in parentheses. The rest
   * is left alone, since it may contain users' keys.
   */
  static String reworded(String message, Throwable cause) {
    for (Throwable link : foreignChain(cause)) {
      for (String quoted : List.of(link.toString(), String.valueOf(link.getMessage()))) {
        for (String end : List.of(": " + quoted, "(" + quoted + ")")) {
          if (message.endsWith(end)) {
            String start = message.substring(0, message.length() - end.length());
            String plain =
                link instanceof FileSystemException file ? problemOf(file, start) : reason(link);
            return start + (end.startsWith("(") ? "(" + plain + ")" : ": " + plain);
          }
        }
      }
    }
    return message;
  }

  /** Whether {@link #reason} has already taken the failure's causes into account. */
  private static boolean isExplained(Throwable failure) {
    return ofNetwork(failure).or(() -> ofParser(failure)).isPresent()
        || statusOf(failure).isPresent();
  }

  private static boolean isWithoutMessage(Throwable failure) {
    return failure.getMessage() == null && failure.getCause() == null && !isExplained(failure);
  }

  private static String ofMessage(Throwable failure) {
    String message = failure.getMessage();
    Throwable cause = failure.getCause();
    if (cause != null && (message == null || message.equals(cause.toString()))) {
      return reason(cause);
    }
    if (message == null) {
      return failure instanceof EOFException
          ? "unexpected end of data"
          : words(failure.getClass().getSimpleName().replaceFirst("Exception$", " error"));
    }
    return NOISE.matcher(cause == null ? message : reworded(message, cause)).replaceAll("");
  }

  private static Optional<String> ofParser(Throwable failure) {
    String type = failure.getClass().getName();
    if (type.contains("InvalidProtocolBufferException")) {
      return Optional.of("invalid protobuf data");
    }
    if (!type.startsWith("com.fasterxml.jackson.")) {
      return Optional.empty();
    }
    Matcher at = POSITION.matcher(String.valueOf(failure.getMessage()));
    return Optional.of(
        (type.contains("yaml") ? "invalid YAML" : "invalid JSON")
            + (at.find() ? " at line " + at.group(1) + ", column " + at.group(2) : ""));
  }

  private static Optional<String> ofNetwork(Throwable failure) {
    List<Throwable> chain = foreignChain(failure);
    String text =
        chain.stream()
            .map(link -> link.getClass().getSimpleName() + " " + link.getMessage())
            .collect(Collectors.joining("\n"))
            .toLowerCase(Locale.ROOT);
    if (has(chain, UnknownHostException.class) || has(chain, UnresolvedAddressException.class)) {
      return Optional.of("unknown host name");
    }
    if (has(chain, SSLException.class)) {
      return Optional.of(ofTls(chain, text));
    }
    if (has(chain, NoRouteToHostException.class) || text.contains("network is unreachable")) {
      return Optional.of("no route to host");
    }
    if (hasAny(text, "timeoutexception", "connection timed out")) {
      return Optional.of(TIMED_OUT);
    }
    if (has(chain, ConnectException.class)) {
      return Optional.of(text.contains("no such file") ? "no such socket" : "connection refused");
    }
    if (text.contains("http2exception")) {
      return Optional.of(NOT_GRPC);
    }
    boolean isClosed =
        hasAny(text, "connection reset", "nohttpresponse", "unexpected end of stream on")
            || (statusOf(failure).isPresent() && has(chain, ClosedChannelException.class))
            || text.contains("stacklessclosedchannel");
    return isClosed ? Optional.of(CLOSED) : Optional.empty();
  }

  private static String ofTls(List<Throwable> chain, String text) {
    if (hasAny(text, "notsslrecord", "unrecognized ssl message", "wrong_version_number")) {
      return "the server does not speak TLS";
    }
    if (has(chain, CertificateExpiredException.class)) {
      return "the TLS certificate has expired";
    }
    if (has(chain, CertificateNotYetValidException.class)) {
      return "the TLS certificate is not valid yet";
    }
    if (hasAny(text, "pkix", "certification path")) {
      return "the TLS certificate is not signed by a trusted CA";
    }
    if (hasAny(text, "subject alternative", "no name matching", "not verified")) {
      Matcher host = EXPECTED_HOST.matcher(text);
      return host.find()
          ? "the TLS certificate is not valid for " + host.group(1)
          : "the TLS certificate is for a different host name";
    }
    Matcher alert = TLS_ALERT.matcher(text);
    if (alert.find()) {
      return "the server rejected the TLS handshake (" + words(alert.group(1)) + ")";
    }
    return has(chain, CertificateException.class)
        ? "the TLS certificate was rejected (" + ofMessage(chain.get(chain.size() - 1)) + ")"
        : "the TLS handshake failed";
  }

  private static Optional<Status> statusOf(Throwable failure) {
    return failure instanceof StatusRuntimeException || failure instanceof StatusException
        ? Optional.of(Status.fromThrowable(failure))
        : Optional.empty();
  }

  /** Returns a failure and its causes, up to the first that has a message of ours. */
  private static List<Throwable> foreignChain(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable link = failure;
        link != null && !(link instanceof LodestoneException) && chain.size() < MAX_CAUSES;
        link = link.getCause()) {
      chain.add(link);
    }
    return chain;
  }

  private static boolean has(List<Throwable> chain, Class<? extends Throwable> type) {
    return chain.stream().anyMatch(type::isInstance);
  }

  private static boolean hasAny(String text, String... parts) {
    return Stream.of(parts).anyMatch(text::contains);
  }

  private static String words(String name) {
    return name.replaceAll("_|(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
  }
}
