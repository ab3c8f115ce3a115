// The part of OpenSSL 3 that Tern uses. The library is loaded at run time, so building needs neither its headers nor the library.
// TLSTests compares every declaration and constant here with the real headers.
#ifndef CTERN_OPENSSL_H
#define CTERN_OPENSSL_H

#include <stddef.h>
#include <stdint.h>

// All of these are opaque. They have OpenSSL's tags, so that the compiler can compare the types of functions.
struct ssl_st;
struct ssl_ctx_st;
struct ssl_method_st;
struct ossl_init_settings_st;
struct bio_st;
struct bio_method_st;
struct evp_pkey_st;
struct x509_st;
struct x509_store_ctx_st;
struct X509_name_st;
struct X509_name_entry_st;
struct GENERAL_NAME_st;
struct stack_st;
struct stack_st_GENERAL_NAME;
struct asn1_string_st;

// F(result, name, parameters)
#define TERN_OPENSSL_FUNCTIONS(F) \
  F(int, OPENSSL_init_ssl, (uint64_t, const struct ossl_init_settings_st *)) \
  F(int, OPENSSL_sk_num, (const struct stack_st *)) \
  F(void *, OPENSSL_sk_value, (const struct stack_st *, int)) \
  F(void, CRYPTO_free, (void *, const char *, int)) \
  F(unsigned long, ERR_get_error, (void)) \
  F(void, ERR_clear_error, (void)) \
  F(const char *, ERR_reason_error_string, (unsigned long)) \
  F(const struct ssl_method_st *, TLS_method, (void)) \
  F(struct ssl_ctx_st *, SSL_CTX_new, (const struct ssl_method_st *)) \
  F(void, SSL_CTX_free, (struct ssl_ctx_st *)) \
  F(long, SSL_CTX_ctrl, (struct ssl_ctx_st *, int, long, void *)) \
  F(uint64_t, SSL_CTX_set_options, (struct ssl_ctx_st *, uint64_t)) \
  F(void, SSL_CTX_set_security_level, (struct ssl_ctx_st *, int)) \
  F(int, SSL_CTX_set_cipher_list, (struct ssl_ctx_st *, const char *)) \
  F(int, SSL_CTX_set_ciphersuites, (struct ssl_ctx_st *, const char *)) \
  F(int, SSL_CTX_set0_tmp_dh_pkey, (struct ssl_ctx_st *, struct evp_pkey_st *)) \
  F(int, SSL_CTX_use_certificate_chain_file, (struct ssl_ctx_st *, const char *)) \
  F(int, SSL_CTX_use_PrivateKey_file, (struct ssl_ctx_st *, const char *, int)) \
  F(int, SSL_CTX_check_private_key, (const struct ssl_ctx_st *)) \
  F(void, SSL_CTX_set_default_passwd_cb, (struct ssl_ctx_st *, int (*)(char *, int, int, void *))) \
  F(void, SSL_CTX_set_default_passwd_cb_userdata, (struct ssl_ctx_st *, void *)) \
  F(int, SSL_CTX_load_verify_locations, (struct ssl_ctx_st *, const char *, const char *)) \
  F(int, SSL_CTX_set_default_verify_paths, (struct ssl_ctx_st *)) \
  F(void, SSL_CTX_set_verify, (struct ssl_ctx_st *, int, int (*)(int, struct x509_store_ctx_st *))) \
  F(long, SSL_CTX_set_timeout, (struct ssl_ctx_st *, long)) \
  F(int, SSL_CTX_set_num_tickets, (struct ssl_ctx_st *, size_t)) \
  F(int, SSL_CTX_set_session_id_context, (struct ssl_ctx_st *, const unsigned char *, unsigned int)) \
  F(struct ssl_st *, SSL_new, (struct ssl_ctx_st *)) \
  F(void, SSL_free, (struct ssl_st *)) \
  F(long, SSL_ctrl, (struct ssl_st *, int, long, void *)) \
  F(void, SSL_set_bio, (struct ssl_st *, struct bio_st *, struct bio_st *)) \
  F(void, SSL_set_accept_state, (struct ssl_st *)) \
  F(void, SSL_set_connect_state, (struct ssl_st *)) \
  F(int, SSL_do_handshake, (struct ssl_st *)) \
  F(int, SSL_session_reused, (const struct ssl_st *)) \
  F(int, SSL_get_error, (const struct ssl_st *, int)) \
  F(long, SSL_get_verify_result, (const struct ssl_st *)) \
  F(struct x509_st *, SSL_CTX_get0_certificate, (const struct ssl_ctx_st *)) \
  F(struct x509_st *, SSL_get0_peer_certificate, (const struct ssl_st *)) \
  F(int, SSL_pending, (const struct ssl_st *)) \
  F(int, SSL_read, (struct ssl_st *, void *, int)) \
  F(int, SSL_peek, (struct ssl_st *, void *, int)) \
  F(int, SSL_write, (struct ssl_st *, const void *, int)) \
  F(int, SSL_shutdown, (struct ssl_st *)) \
  F(int, BIO_get_new_index, (void)) \
  F(struct bio_method_st *, BIO_meth_new, (int, const char *)) \
  F(int, BIO_meth_set_read, (struct bio_method_st *, int (*)(struct bio_st *, char *, int))) \
  F(int, BIO_meth_set_write, (struct bio_method_st *, int (*)(struct bio_st *, const char *, int))) \
  F(int, BIO_meth_set_ctrl, (struct bio_method_st *, long (*)(struct bio_st *, int, long, void *))) \
  F(struct bio_st *, BIO_new, (const struct bio_method_st *)) \
  F(struct bio_st *, BIO_new_file, (const char *, const char *)) \
  F(int, BIO_free, (struct bio_st *)) \
  F(void, BIO_set_data, (struct bio_st *, void *)) \
  F(void *, BIO_get_data, (struct bio_st *)) \
  F(void, BIO_set_init, (struct bio_st *, int)) \
  F(void, BIO_set_flags, (struct bio_st *, int)) \
  F(struct evp_pkey_st *, PEM_read_bio_Parameters, (struct bio_st *, struct evp_pkey_st **)) \
  F(void, EVP_PKEY_free, (struct evp_pkey_st *)) \
  F(const char *, X509_verify_cert_error_string, (long)) \
  F(int, X509_check_host, (struct x509_st *, const char *, size_t, unsigned int, char **)) \
  F(int, X509_check_ip_asc, (struct x509_st *, const char *, unsigned int)) \
  F(const struct asn1_string_st *, X509_get0_notAfter, (const struct x509_st *)) \
  F(int, X509_cmp_current_time, (const struct asn1_string_st *)) \
  F(struct X509_name_st *, X509_get_subject_name, (const struct x509_st *)) \
  F(int, X509_NAME_get_index_by_NID, (const struct X509_name_st *, int, int)) \
  F(struct X509_name_entry_st *, X509_NAME_get_entry, (const struct X509_name_st *, int)) \
  F(struct asn1_string_st *, X509_NAME_ENTRY_get_data, (const struct X509_name_entry_st *)) \
  F(void *, X509_get_ext_d2i, (const struct x509_st *, int, int *, int *)) \
  F(void *, GENERAL_NAME_get0_value, (const struct GENERAL_NAME_st *, int *)) \
  F(void, GENERAL_NAMES_free, (struct stack_st_GENERAL_NAME *)) \
  F(const unsigned char *, ASN1_STRING_get0_data, (const struct asn1_string_st *)) \
  F(int, ASN1_STRING_length, (const struct asn1_string_st *)) \
  F(int, ASN1_STRING_to_UTF8, (unsigned char **, const struct asn1_string_st *))

// C(type, name, value)
#define TERN_OPENSSL_CONSTANTS(C) \
  C(uint64_t, OPENSSL_INIT_LOAD_CRYPTO_STRINGS, 0x2) \
  C(uint64_t, OPENSSL_INIT_NO_ATEXIT, 0x80000) \
  C(uint64_t, OPENSSL_INIT_LOAD_SSL_STRINGS, 0x200000) \
  C(unsigned long, ERR_SYSTEM_FLAG, 0x80000000) \
  C(long, TLS1_VERSION, 0x301) \
  C(long, TLS1_1_VERSION, 0x302) \
  C(long, TLS1_2_VERSION, 0x303) \
  C(long, TLS1_3_VERSION, 0x304) \
  C(uint64_t, SSL_OP_NO_TICKET, 0x4000) \
  C(uint64_t, SSL_OP_CIPHER_SERVER_PREFERENCE, 0x400000) \
  C(uint64_t, SSL_OP_NO_TLSv1, 0x4000000) \
  C(uint64_t, SSL_OP_NO_TLSv1_2, 0x8000000) \
  C(uint64_t, SSL_OP_NO_TLSv1_1, 0x10000000) \
  C(uint64_t, SSL_OP_NO_TLSv1_3, 0x20000000) \
  C(uint64_t, SSL_OP_NO_RENEGOTIATION, 0x40000000) \
  C(int, SSL_CTRL_MODE, 33) \
  C(int, SSL_CTRL_SET_SESS_CACHE_SIZE, 42) \
  C(int, SSL_CTRL_SET_SESS_CACHE_MODE, 44) \
  C(int, SSL_CTRL_SET_TLSEXT_HOSTNAME, 55) \
  C(int, SSL_CTRL_BUILD_CERT_CHAIN, 105) \
  C(int, SSL_CTRL_GET_CHAIN_CERTS, 115) \
  C(int, SSL_CTRL_SET_DH_AUTO, 118) \
  C(int, SSL_CTRL_SET_MIN_PROTO_VERSION, 123) \
  C(int, SSL_CTRL_SET_MAX_PROTO_VERSION, 124) \
  C(long, SSL_MODE_RELEASE_BUFFERS, 0x10) \
  C(long, SSL_BUILD_CHAIN_FLAG_NO_ROOT, 0x2) \
  C(long, SSL_BUILD_CHAIN_FLAG_IGNORE_ERROR, 0x8) \
  C(long, SSL_SESS_CACHE_OFF, 0) \
  C(long, SSL_SESS_CACHE_SERVER, 2) \
  C(long, TLSEXT_NAMETYPE_host_name, 0) \
  C(int, SSL_FILETYPE_PEM, 1) \
  C(int, SSL_VERIFY_NONE, 0) \
  C(int, SSL_VERIFY_PEER, 1) \
  C(int, SSL_VERIFY_FAIL_IF_NO_PEER_CERT, 2) \
  C(int, SSL_ERROR_WANT_READ, 2) \
  C(int, SSL_ERROR_ZERO_RETURN, 6) \
  C(int, BIO_TYPE_SOURCE_SINK, 0x400) \
  C(int, BIO_CTRL_FLUSH, 11) \
  C(int, BIO_FLAGS_READ, 0x1) \
  C(int, BIO_FLAGS_SHOULD_RETRY, 0x8) \
  C(unsigned int, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS, 0x4) \
  C(int, NID_commonName, 13) \
  C(int, NID_subject_alt_name, 85) \
  C(int, GEN_DNS, 2) \
  C(int, GEN_IPADD, 7) \
  C(int, GEN_URI, 6)

#define TERN_OPENSSL_CONSTANT(type, name, value) static const type TERN_##name = value;
TERN_OPENSSL_CONSTANTS(TERN_OPENSSL_CONSTANT)

#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wnullability-completeness"

#define TERN_OPENSSL_FIELD(result, name, parameters) result (*_Nonnull name) parameters;
struct tern_openssl_functions {
  TERN_OPENSSL_FUNCTIONS(TERN_OPENSSL_FIELD)
};

/// Valid after `tern_openssl_load` has succeeded.
extern const struct tern_openssl_functions *_Nonnull const tern_openssl;

/// The names under which this system may have the library. NULL follows the last.
const char *_Nullable tern_openssl_file(int index);

/// Loads the library and looks its functions up. Returns NULL, or the reason, which is valid until this thread loads another library.
/// Not thread-safe. The library is never unloaded.
const char *_Nullable tern_openssl_load(const char *_Nonnull file);

#pragma clang diagnostic pop
#endif
