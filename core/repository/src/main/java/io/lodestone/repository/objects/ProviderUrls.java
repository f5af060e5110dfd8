package io.lodestone.repository.objects;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Translates the URL of a bucket, as a provider's console shows it, into a repository address.
 * Nothing is contacted. Of the query, only a folder is taken, so a signature or token is never
 * repeated. What the URL does not tell is written in capitals.
 */
@NullMarked
final class ProviderUrls {
  private static final int LONGEST_URL = 4_096;

  /** Characters that need no escaping between a shell's single quotes. */
  private static final String FOLDER = "[\\p{L}\\p{N}/._%+=~ -]*";

  private static final String AMAZON =
      "s3(?:\\.dualstack)?[.-]<region>\\.amazonaws\\.com(?:\\.cn)?";
  private static final String S3 = "s3://${bucket}${folder}";
  private static final String GOOGLE = S3 + "?endpoint=https://storage.googleapis.com";
  private static final String REGIONAL = S3 + "?endpoint=https://${host}&region=${region}";

  /** The first rule that matches counts. */
  private static final List<Rule> RULES =
      Stream.of(
              page("(?:[a-z0-9.-]+\\.)?console\\.aws\\.amazon\\.com/s3/buckets/<bucket>", S3),
              page("console\\.cloud\\.google\\.com/storage/browser/<bucket>", GOOGLE),
              page(
                  "dash\\.cloudflare\\.com/(?<account>[0-9a-f]{32})/r2/default/buckets/<bucket>(?:/.*)?",
                  S3 + "?endpoint=https://${account}.r2.cloudflarestorage.com&region=auto"),
              page(
                  "dash\\.cloudflare\\.com/(?<account>[0-9a-f]{32})/r2/<region>/buckets/<bucket>(?:/.*)?",
                  S3
                      + "?endpoint=https://${account}.${region}.r2.cloudflarestorage.com&region=auto"),
              page(
                  "cloud\\.digitalocean\\.com/spaces/<bucket>(?:/.*)?",
                  S3 + "?endpoint=https://REGION.digitaloceanspaces.com"),
              page(
                  "f[0-9]+\\.backblazeb2\\.com/file/<bucket>",
                  S3
                      + "?endpoint=https://s3.REGION.backblazeb2.com&region=REGION&conditional-writes=false"),
              page(
                  "(?<account>[a-z0-9]+)\\.blob\\.core\\.windows\\.net/<bucket>",
                  "azure://${bucket}${folder}?account=${account}"),
              endpoint("s3\\.amazonaws\\.com", S3),
              endpoint(AMAZON, S3 + "?region=${region}"),
              endpoint(
                  "[0-9a-f]{32}(?:\\.[a-z]+)?\\.r2\\.cloudflarestorage\\.com",
                  S3 + "?endpoint=https://${host}&region=auto"),
              endpoint("s3\\.<region>\\.backblazeb2\\.com", REGIONAL + "&conditional-writes=false"),
              endpoint("<region>\\.your-objectstorage\\.com", REGIONAL),
              endpoint(
                  "(?<region>[a-z]+[0-9]+)(?:\\.cdn)?\\.digitaloceanspaces\\.com",
                  S3 + "?endpoint=https://${region}.digitaloceanspaces.com"),
              endpoint("(?<region>oss-[a-z0-9-]+?)(?:-internal)?\\.aliyuncs\\.com", REGIONAL),
              endpoint("cos\\.<region>\\.myqcloud\\.com", REGIONAL),
              endpoint("storage\\.(?:googleapis|cloud\\.google)\\.com", GOOGLE),
              List.of(rule("gs://<bucket>", GOOGLE), rule("arn:aws[a-z-]*:s3:::<bucket>", S3)))
          .flatMap(List::stream)
          .toList();

  private static final Pattern FOLDER_IN_QUERY =
      Pattern.compile("[?&](?:prefix|path)=(" + FOLDER + ")(?:[&#]|$)");

  private record Rule(Pattern url, String address) {}

  private ProviderUrls() {}

  /** The address that {@code url} means; empty if it is not of a known provider. */
  static Optional<String> toAddress(String url) {
    if (url.length() > LONGEST_URL) {
      return Optional.empty();
    }
    String place = url.split("[?#;]", 2)[0].replaceFirst("/+$", "");
    Matcher query = FOLDER_IN_QUERY.matcher(url);
    String subfolder =
        query.find()
            ? ("/" + query.group(1))
                .replaceAll("(?i)%2F", "/")
                .replace("+", "%20")
                .replaceFirst("/+$", "")
            : "";
    for (Rule rule : RULES) {
      Matcher match = rule.url().matcher(place);
      if (match.matches()) {
        return Optional.of(
            match.replaceFirst(rule.address().replace("${folder}", "${folder}" + subfolder)));
      }
    }
    return Optional.empty();
  }

  /** An S3 endpoint has the bucket in the path, or before its host, or is copied without one. */
  private static List<Rule> endpoint(String host, String address) {
    String named = "(?<host>" + host + ")";
    return List.of(
        rule("https?://" + named + "/<bucket>", address),
        rule("https?://<bucket>\\." + named, address),
        rule("https?://" + named + "$", address.replace("${bucket}", "BUCKET")));
  }

  private static List<Rule> page(String url, String address) {
    return List.of(rule("https?://" + url, address));
  }

  private static Rule rule(String url, String address) {
    String groups =
        url.replace("<bucket>", "(?<bucket>[a-z0-9._-]+)")
            .replaceAll("(?<!\\?)<region>", "(?<region>[a-z0-9-]+)");
    return new Rule(Pattern.compile("(?i)^" + groups + "(?<folder>/" + FOLDER + "|)$"), address);
  }
}
