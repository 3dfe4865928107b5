;; The loop of XXH3 over long inputs. A stripe has 64 bytes, and a block has 16 stripes.

;; Adds stripes to the eight lanes at `$lanes`, and scrambles these after each whole block. `$length` is above 0.
(func (export "addStripes") (param $lanes i32) (param $secret i32) (param $start i32) (param $length i32)
  (local $column i32) ;; the offset of two lanes, which do not depend on the other six
  (local $done i32) (local $key i32) (local $sums v128) (local $input v128) (local $keyed v128)
  (loop $columns
    (local.set $sums (v128.load (i32.add (local.get $lanes) (local.get $column))))
    (local.set $key (i32.add (local.get $secret) (local.get $column)))
    (local.set $done (i32.const 0))
    (loop $stripes
      (local.set $input (v128.load (i32.add (i32.add (local.get $start) (local.get $column)) (local.get $done))))
      (local.set $keyed (v128.xor (local.get $input) (v128.load (local.get $key))))
      ;; Each lane gets the product of its keyed halves, and the input of its neighbour.
      (i64x2.extmul_low_i32x4_u
        (i8x16.shuffle 0 1 2 3  8 9 10 11  0 1 2 3  8 9 10 11 (local.get $keyed) (local.get $keyed))
        (i8x16.shuffle 4 5 6 7  12 13 14 15  4 5 6 7  12 13 14 15 (local.get $keyed) (local.get $keyed)))
      (i64x2.add (i8x16.shuffle 8 9 10 11 12 13 14 15  0 1 2 3 4 5 6 7 (local.get $input) (local.get $input)))
      (local.set $sums (i64x2.add (local.get $sums)))
      (local.set $key (i32.add (local.get $key) (i32.const 8)))
      (local.set $done (i32.add (local.get $done) (i32.const 64)))
      (if (i32.eqz (i32.and (local.get $done) (i32.const 1023)))
        (then
          (v128.xor (local.get $sums) (i64x2.shr_u (local.get $sums) (i32.const 47)))
          (v128.xor (v128.load (local.get $key)))
          (local.set $sums (i64x2.mul (v128.const i64x2 0x9e3779b1 0x9e3779b1)))
          (local.set $key (i32.sub (local.get $key) (i32.const 128)))))
      (br_if $stripes (i32.lt_u (local.get $done) (local.get $length))))
    (v128.store (i32.add (local.get $lanes) (local.get $column)) (local.get $sums))
    (local.set $column (i32.add (local.get $column) (i32.const 16)))
    (br_if $columns (i32.lt_u (local.get $column) (i32.const 64)))))
