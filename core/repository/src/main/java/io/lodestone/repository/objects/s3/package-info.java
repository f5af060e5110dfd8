/**
 * Amazon S3 and the services that are compatible with it. Start at {@link S3Backend}, which uses
 * the AWS SDK, or at {@link MinioBackend}, which uses MinIO's client.
 */
package io.lodestone.repository.objects.s3;
