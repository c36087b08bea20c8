package io.flotilla.copies.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads an object, and goes on from where it was if the connection breaks. The SDK retries only
 * until a response begins, and a server closes a connection that a merge leaves idle. One thread.
 */
final class S3Download extends InputStream {
  /** For one read. Each attempt has the SDK's retries too. */
  private static final int ATTEMPTS = 4;

  private final S3Bucket bucket;
  private final String key;
  private final String version;
  private final long end;
  private ResponseInputStream<GetObjectResponse> body;
  private long position;

  S3Download(S3Bucket bucket, String key, long offset) throws IOException {
    this.bucket = bucket;
    this.key = key;
    position = offset;
    body = request(bucket, key, offset);
    version = String.valueOf(body.response().eTag());
    end = offset + body.response().contentLength();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) == 1 ? Byte.toUnsignedInt(one[0]) : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (position == end) {
      return length == 0 ? 0 : -1;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        int count = body.read(bytes, offset, length);
        if (count < 0) {
          throw new EOFException("the response ends early");
        }
        position += count;
        return count;
      } catch (IOException | SdkException broken) {
        body.abort();
        if (attempt == ATTEMPTS) {
          throw bucket.unreachable(key, broken);
        }
      }
      body = request(bucket, key, position);
      if (!version.equals(String.valueOf(body.response().eTag()))) {
        throw new DamagedFile(bucket.url(key), "it was replaced while it was read");
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (position == end) {
      body.close();
    } else {
      body.abort();
    }
  }

  private static ResponseInputStream<GetObjectResponse> request(
      S3Bucket bucket, String key, long from) throws IOException {
    return bucket.call(
        key,
        s3 ->
            s3.getObject(request ->
                request
                    .bucket(bucket.name())
                    .key(key)
                    .range(from == 0 ? null : "bytes=" + from + "-")));
  }
}
