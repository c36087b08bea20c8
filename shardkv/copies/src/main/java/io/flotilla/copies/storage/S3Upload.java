package io.flotilla.copies.storage;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.utils.Md5Utils;

/** Writes an object with one request, or in parts if it is large. It holds one part in memory. */
final class S3Upload extends Upload {
  /** S3 wants at least 5 MiB in each part but the last, and allows 10,000 parts. */
  static final int PART_BYTES = 8 << 20;

  private static final String WRITER = "flotilla-upload";
  private static final String TYPE = "application/octet-stream";

  private final S3Bucket bucket;
  private final String key;
  private final String writer = UUID.randomUUID().toString();
  private final List<CompletedPart> parts = new ArrayList<>();
  private final ByteArrayOutputStream part = new ByteArrayOutputStream();
  private Optional<String> multipart = Optional.empty();

  S3Upload(S3Bucket bucket, String key) {
    this.bucket = bucket;
    this.key = key;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (part.size() == PART_BYTES) {
        sendPart();
      }
      int count = Math.min(length - done, PART_BYTES - part.size());
      part.write(bytes, offset + done, count);
      done += count;
    }
  }

  @Override
  public void finish() throws IOException {
    try {
      if (multipart.isEmpty()) {
        sendWhole();
      } else {
        sendPart();
        complete(multipart.get());
      }
    } catch (FileAlreadyExistsException | StoreFailure refused) {
      // A retry is refused if its first attempt has succeeded and only the answer was lost.
      if (!isStored()) {
        throw refused;
      }
    }
    multipart = Optional.empty();
  }

  @Override
  public void close() {
    try {
      if (multipart.isPresent()) {
        abort(bucket, key, multipart.get());
      }
    } catch (IOException unreachable) {
      // A later sweep aborts it.
    }
    multipart = Optional.empty();
  }

  static void abort(S3Bucket bucket, String key, String id) throws IOException {
    bucket.call(
        key,
        s3 -> {
          try {
            s3.abortMultipartUpload(request -> request.bucket(bucket.name()).key(key).uploadId(id));
            return true;
          } catch (NoSuchUploadException endedMeanwhile) {
            return false;
          }
        });
  }

  private boolean isStored() {
    try {
      return bucket
          .call(key, s3 -> s3.headObject(request -> request.bucket(bucket.name()).key(key)))
          .metadata()
          .containsValue(writer);
    } catch (IOException unknown) {
      return false;
    }
  }

  private void sendWhole() throws IOException {
    byte[] bytes = part.toByteArray();
    bucket.call(
        key,
        s3 ->
            s3.putObject(
                request ->
                    request
                        .bucket(bucket.name())
                        .key(key)
                        .metadata(Map.of(WRITER, writer))
                        .contentMD5(Md5Utils.md5AsBase64(bytes))
                        .ifNoneMatch("*"),
                body(bytes)));
  }

  private void sendPart() throws IOException {
    if (multipart.isEmpty()) {
      multipart = Optional.of(begin());
    }
    String id = multipart.get();
    int number = parts.size() + 1;
    byte[] bytes = part.toByteArray();
    String tag =
        bucket
            .call(
                key,
                s3 ->
                    s3.uploadPart(
                        request ->
                            request
                                .bucket(bucket.name())
                                .key(key)
                                .uploadId(id)
                                .partNumber(number)
                                .contentMD5(Md5Utils.md5AsBase64(bytes)),
                        body(bytes)))
            .eTag();
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    part.reset();
  }

  private String begin() throws IOException {
    return bucket
        .call(
            key,
            s3 ->
                s3.createMultipartUpload(request ->
                    request
                        .bucket(bucket.name())
                        .key(key)
                        .contentType(TYPE)
                        .metadata(Map.of(WRITER, writer))))
        .uploadId();
  }

  private void complete(String id) throws IOException {
    bucket.call(
        key,
        s3 ->
            s3.completeMultipartUpload(request ->
                request
                    .bucket(bucket.name())
                    .key(key)
                    .uploadId(id)
                    .multipartUpload(upload -> upload.parts(parts))
                    .ifNoneMatch("*")));
  }

  private static RequestBody body(byte[] bytes) {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(bytes), bytes.length, TYPE);
  }
}
