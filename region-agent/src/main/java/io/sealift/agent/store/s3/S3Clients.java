package io.sealift.agent.store.s3;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.tls.ReloadingTrustStore;
import io.sealift.security.tls.SystemTrustProvider;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the client of the AWS SDK. */
public final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The socket read timeout. It is short enough that the AWS SDK's three tries of a request all
   * time out before the agent aborts the task's attempt as hung.
   */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  /**
   * How long an idle connection is kept. It is short, because some routers silently drop a
   * connection after 30 idle seconds.
   */
  private static final Duration MAX_IDLE = Duration.ofSeconds(10);

  /**
   * The size of the connection pool. Each open segment holds one connection, but the agent never
   * opens this many.
   */
  private static final int MAX_CONNECTIONS = 4096;

  private S3Clients() {}

  /**
   * Returns a client that counts its requests. Sends nothing yet. The caller must close it.
   *
   * @throws StoreException with {@code STORE_FAILED} if {@code AWS_ENDPOINT_URL} is malformed, or
   *     {@code s3.ca} cannot be read
   */
  public static S3Client create(BucketSettings settings, MeterRegistry meters)
      throws StoreException {
    SystemTrustProvider.install();
    Optional<URI> endpoint = endpoint(settings);
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(httpClientBuilder(settings))
            .region(region(settings))
            // "Expect: 100-continue" costs a round trip for each upload.
            .serviceConfiguration(s3 -> s3.expectContinueEnabled(false))
            .credentialsProvider(new BucketCredentials(settings.credentialsFile()))
            .forcePathStyle(
                switch (settings.addressing()) {
                  case AUTO -> endpoint.isPresent();
                  case PATH -> true;
                  case VIRTUAL_HOST -> false;
                })
            // Other servers than Amazon's refuse the default checksums. The request's signature, or
            // TLS, protects an upload.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(config ->
                config
                    .retryStrategy(RetryMode.STANDARD)
                    .addExecutionInterceptor(new RequestCounter(meters)));
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }

  private static Optional<URI> endpoint(BucketSettings settings) throws StoreException {
    try {
      return settings
          .endpoint()
          .or(() ->
              Stream.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                  .map(System::getenv)
                  .filter(text -> text != null && !text.isBlank())
                  .findFirst()
                  .map(BucketConfig::parseEndpoint));
    } catch (IllegalArgumentException e) {
      throw new StoreException(FailureCode.STORE_FAILED, "AWS_ENDPOINT_URL " + e.getMessage(), e);
    }
  }

  /**
   * Configures the Apache HTTP client for S3. Unlike the JDK's clients, it tries each address of
   * the server's name in turn.
   */
  private static Apache5HttpClient.Builder httpClientBuilder(BucketSettings settings)
      throws StoreException {
    Apache5HttpClient.Builder http =
        Apache5HttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(READ_TIMEOUT)
            .connectionMaxIdleTime(MAX_IDLE)
            .maxConnections(MAX_CONNECTIONS)
            .expectContinueEnabled(false);
    if (settings.authority().isEmpty()) {
      return http;
    }
    try {
      TrustManager[] trustManagers = {new ReloadingTrustStore(settings.authority().get())};
      return http.tlsTrustManagersProvider(() -> trustManagers);
    } catch (IOException e) {
      throw StoreException.of("use s3.ca", e);
    }
  }

  /**
   * Finds the S3 region. The SDK's default provider chain would wait for the metadata service of
   * EC2, which most sites lack.
   */
  private static Region region(BucketSettings settings) {
    try {
      return settings
          .region()
          .map(Region::of)
          .orElseGet(
              new AwsRegionProviderChain(
                      new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                  ::getRegion);
    } catch (SdkClientException e) {
      return Region.US_EAST_1;
    }
  }

  private record RequestCounter(MeterRegistry meters) implements ExecutionInterceptor {
    RequestCounter {
      // Register each counter at zero, or monitoring would miss its first increase.
      for (String operation :
          List.of("GetObject", "PutObject", "CopyObject", "DeleteObject", "ListObjectsV2")) {
        meters.counter(MetricNames.S3_REQUESTS, "operation", operation);
      }
    }

    @Override
    public void beforeTransmission(
        Context.BeforeTransmission context, ExecutionAttributes attributes) {
      meters
          .counter(
              MetricNames.S3_REQUESTS,
              "operation",
              attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME))
          .increment();
    }
  }
}
