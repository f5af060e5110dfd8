@import com.google.protobuf.ByteString
@import io.lodestone.console.text.Formats
@import io.lodestone.console.text.Link
@param Link link
@param ByteString name
@param double share
@param String amount
<tr><th scope="row"><a class="data" href="${link.href()}"><bdi>${name.isEmpty() ? "(keys without a slash)" : Formats.key(name)}</bdi></a>@template.part.bar(share = share)</th><td class="number">${amount}</td></tr>
