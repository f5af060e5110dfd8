package io.lodestone.repository.objects.s3;

import java.net.URI;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Lets the AWS SDK reach a host with an underscore in its name, as containers have them ({@code
 * project_minio_1}). {@link URI} does not recognize such a host, so the SDK does not accept it in
 * an endpoint. It gets a stand-in, which is replaced before a request is signed. Immutable.
 *
 * @param authority {@code host} or {@code host:port}
 */
record ContainerEndpoint(String scheme, String authority) implements ExecutionInterceptor {
  private static final String STAND_IN = "container.invalid";

  static ContainerEndpoint of(URI endpoint) {
    return new ContainerEndpoint(endpoint.getScheme(), endpoint.getRawAuthority());
  }

  private String host() {
    return authority.replaceFirst(":[0-9]*$", "");
  }

  /** The endpoint for the SDK. */
  URI standIn() {
    return URI.create(scheme + "://" + STAND_IN + authority.substring(host().length()));
  }

  @Override
  public SdkHttpRequest modifyHttpRequest(
      Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
    SdkHttpRequest request = context.httpRequest();
    return request.toBuilder().host(request.host().replace(STAND_IN, host())).build();
  }
}
