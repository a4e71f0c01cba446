package io.sealift.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of an HTTP response up to a limit, so that no server can fill its client's memory.
 * The JDK's client uses it from one thread at a time.
 */
public final class LimitedBody<T> implements BodySubscriber<T> {
  private final BodySubscriber<T> body;
  private final long most;
  private long received;
  private Flow.@Nullable Subscription subscription;

  private LimitedBody(BodySubscriber<T> body, long most) {
    this.body = body;
    this.most = most;
  }

  /** Returns the body as UTF-8 text. A longer body fails the call. */
  public static BodyHandler<String> text(long most) {
    return head -> new LimitedBody<>(BodySubscribers.ofString(UTF_8), most);
  }

  @Override
  public CompletionStage<T> getBody() {
    return body.getBody();
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    body.onSubscribe(given);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    if (received > most) {
      return;
    }
    received += buffers.stream().mapToLong(ByteBuffer::remaining).sum();
    if (received <= most) {
      body.onNext(buffers);
      return;
    }
    if (subscription != null) {
      subscription.cancel();
    }
    body.onError(new IOException("the answer has more than %d bytes".formatted(most)));
  }

  @Override
  public void onError(Throwable problem) {
    if (received <= most) {
      body.onError(problem);
    }
  }

  @Override
  public void onComplete() {
    if (received <= most) {
      body.onComplete();
    }
  }
}
