@import com.google.protobuf.ByteString
@import io.lodestone.console.page.Breadcrumb
@import io.lodestone.console.text.Link
@param ByteString path
@param Link target
<nav class="crumbs" aria-label="Folders">
  <a href="${target.href()}">All keys</a>
  @for(var folder : Breadcrumb.folders(path))
    <a class="data" href="${target.with("prefix", folder.prefix()).href()}"><bdi>${folder.name()}</bdi></a>
  @endfor
</nav>
