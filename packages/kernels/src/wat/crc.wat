;; Reflected CRCs of up to 64 bits, sixteen bytes per round. WebAssembly has no carry-less multiplication, so this uses tables.
;; Table k has 256 entries of 8 bytes: the CRC of each byte, followed by k zero bytes.

(func (export "fillCrcTables") (param $tables i32) (param $polynomial i64)
  (local $entry i32) (local $at i32) (local $bit i32) (local $crc i64)
  (loop $entries
    (local.set $at (i32.add (local.get $tables) (i32.shl (local.get $entry) (i32.const 3))))
    (local.set $crc
      (if (result i64) (i32.lt_u (local.get $entry) (i32.const 256))
        (then (i64.extend_i32_u (local.get $entry)))
        (else (i64.load (i32.sub (local.get $at) (i32.const 0x800))))))
    (local.set $bit (i32.const 8))
    (loop $bits
      (i64.mul (i64.and (local.get $crc) (i64.const 1)) (local.get $polynomial))
      (local.set $crc (i64.xor (i64.shr_u (local.get $crc) (i64.const 1))))
      (br_if $bits (local.tee $bit (i32.sub (local.get $bit) (i32.const 1)))))
    (i64.store (local.get $at) (local.get $crc))
    (local.set $entry (i32.add (local.get $entry) (i32.const 1)))
    (br_if $entries (i32.lt_u (local.get $entry) (i32.const 4096)))))

;; Continues the CRC that is stored at `$state` over a multiple of 16 bytes, above 0.
(func (export "crc") (param $tables i32) (param $state i32) (param $at i32) (param $length i32)
  (local $end i32) (local $crc i64) (local $low i32) (local $high i32)
  (local.set $end (i32.add (local.get $at) (local.get $length)))
  (local.set $crc (i64.load (local.get $state)))
  (loop $round
    (local.set $crc (i64.xor (local.get $crc) (i64.load (local.get $at))))
    (local.set $low (i32.wrap_i64 (local.get $crc)))
    (local.set $high (i32.wrap_i64 (i64.shr_u (local.get $crc) (i64.const 32))))
    ;; The last eight bytes come first, because they need not wait for the previous round.
    (i64.const 0)
    (i64.xor (i64.load offset=0x0000 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=15 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x0800 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=14 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x1000 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=13 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x1800 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=12 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x2000 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=11 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x2800 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=10 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x3000 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=9 (local.get $at)) (i32.const 3)))))
    (i64.xor (i64.load offset=0x3800 (i32.add (local.get $tables) (i32.shl (i32.load8_u offset=8 (local.get $at)) (i32.const 3)))))
    ;; Each rotation moves one byte to bits 3 to 10, where it is the offset of its entry.
    (i64.xor (i64.load offset=0x4000 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $high) (i32.const 21)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x4800 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $high) (i32.const 13)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x5000 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $high) (i32.const 5)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x5800 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $high) (i32.const 29)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x6000 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $low) (i32.const 21)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x6800 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $low) (i32.const 13)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x7000 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $low) (i32.const 5)) (i32.const 0x7f8)))))
    (i64.xor (i64.load offset=0x7800 (i32.add (local.get $tables) (i32.and (i32.rotr (local.get $low) (i32.const 29)) (i32.const 0x7f8)))))
    (local.set $crc)
    (local.set $at (i32.add (local.get $at) (i32.const 16)))
    (br_if $round (i32.lt_u (local.get $at) (local.get $end))))
  (i64.store (local.get $state) (local.get $crc)))
